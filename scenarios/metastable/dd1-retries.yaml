squall: 2
name: dd1-retries
summary: Retry storm in a D/D/1 queue matches the closed-form tipping point
description: >
  How long a pause can a server with one retry survive? Arrivals and service times are constant, and
  the server is two thirds busy. It recovers from a pause of 1.15 s, but not from one of 1.3 s.
  Queueing theory puts the tipping point between the two. `squall tip` searches for it, and `squall
  map` plots other loads.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 0}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 1300ms}
metastability: {trigger: [freeze], probe: {kind: shed, to: 10%, for: 45s}, within: 20s, for: 3s}
expect: {verdicts: {metastable: [1300ms], stable: all}}
seeds: 1..2
sweep:
  faults.freeze.duration: [1150ms, 1300ms]
captions:
  duration=1150ms: 1.15 s pause
  duration=1300ms: 1.3 s pause
