squall: 2
name: mm30-retries
summary: Retry storm in a pool of 30 workers (M/M/30) after a 2 s pause
description: >
  Does a busy pool of 30 workers recover from a pause of 2 s? No. It serves 300/s and receives
  280/s, and one retry per request keeps it overloaded until load is shed. Use this scenario with
  `squall predict`, `squall map` and `squall tip` to find the loads and pauses that it survives.
  Source: Bronson et al., "Metastable Failures in Distributed Systems" (HotOS 2021).
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, servers: 30, uses: time, serviceLaw: exponential, queueLimit: 0}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
