squall: 2
name: verdict-verdict
description: >
  The same storm as in metastable.yaml, where the scenario expects every run to come back: the check of the expectation
  itself must find that none does.
labels: {check: verdict}
time: {warmup: 10s, limit: 120s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 1000}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited, transport: datagram}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 280/s
    arrivals: uniform
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%, scrambled: false}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
  callers: 1
faults:
  - {name: outage, kind: NodeChaos, action: pause, mode: all, at: 20s, duration: 10s}
metastability: {trigger: outage, probe: {kind: retries-off, for: 60s}, within: 60s}
expect: {violated: [verdict], verdicts: {stable: all}}
seeds: 1..2
