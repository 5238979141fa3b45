squall: 2
name: unstable-descartes
summary: The DesCartes retry storm demo is unstable, not metastable
description: >
  Is the retry storm demo of DesCartes metastable? No. At its load of 9.3/s, the server collapses
  even without the spike, so it is unstable. At 7/s it is metastable, and at 2.4/s it recovers. A
  retry budget makes 7/s safe. Source: metastable_retry_storm.rs in DesCartes.
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 1000s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: exponential, queueLimit: 100, onFull: reject}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  clients:
    executor: constant-arrival-rate
    rate: 9.3/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    rate: 20.7/s
    startTime: 120s
    duration: 5s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 4s
  lateAnswers: ignore
  retry:
    maxAttempts: 4
    backoff: none
    retryOn: [timeout]
    budget: {type: none, capacity: 10, retryCost: 1, timeoutCost: 1, successCredit: 0.1}
metastability: {trigger: spike, probe: {kind: retries-off, for: 120s}, recovered: goodput >= 0.8 * offered, timeouts: 20%, for: 10s, within: 200s}
expect:
  verdicts:
    metastable: [rate=7/s type=none]
    unstable: [rate=9.3/s]
    stable: [rate=2.4/s, rate=7/s type=token-bucket, rate=9.3/s type=token-bucket]
    degraded: [rate=9.3/s type=token-bucket]
seeds: 1..10
sweep:
  load.clients.rate: [2.4/s, 7/s, 9.3/s]
  client.retry.budget.type: [none, token-bucket]
captions:
  rate=2.4/s: 2.4/s
  rate=7/s: 7/s
  rate=9.3/s: 9.3/s
  type=none: no budget
  type=token-bucket: retry budget
