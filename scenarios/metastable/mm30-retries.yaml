squall: 2
name: mm30-retries
summary: Retry storm in a pool of 30 workers (M/M/30) after a 2 s pause
description: >
  Thirty workers serve 300 queries per second, and clients retry once after 1 s. `squall predict
  mm30-retries` gives a hidden capacity of 150/s and collapse without a trigger from 292/s (Bronson
  et al., HotOS 2021). At 280/s, a 2 s pause is metastable in every run. Use this scenario with
  `squall map` and `squall tip`. Near 150/s recovery takes minutes, so extend the runs: `--set
  time.limit=500s --load 140/s,148/s,152/s --trigger 1s,2s,4s` brackets the hidden capacity between
  148/s and 152/s.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, servers: 30, uses: time, serviceLaw: exponential, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 280/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 2s}
metastability: {trigger: [freeze], probe: {kind: shed, to: 10%, for: 45s}, within: 20s, for: 3s}
expect: {verdicts: {metastable: all}}
seeds: 1..5
