squall: 2
name: sre-retry-amplification
formerName: sre-10100-over-10000
summary: Retries amplify a 1% overload every second (Google SRE book)
description: >
  How much load do retries add to a backend that is 1% over its capacity? With up to 2, 3 and 10
  attempts, they add about 9%, 22% and 33% in this short run. A retry budget keeps it under 11% for
  all three. sre-retry-equilibrium shows where the load settles. Source: the Google SRE book,
  chapter 22.
labels: {class: metastable, tier: pr}
time: {warmup: 25s, limit: 45s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100us, serviceLaw: deterministic, queueLimit: 20, onFull: reject}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 1ms, jitter: 4ms, distribution: exponential, order: any, bandwidth: unlimited}
load:
  queries:
    executor: constant-arrival-rate
    rate: 10100/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 5s
  retry:
    maxAttempts: 10
    backoff: fixed
    initialBackoff: 1s
    maxBackoff: 1s
    jitter: none
    retryOn: [overloaded]
    budget: {type: none, capacity: 100, retryCost: 10, successCredit: 1}
thresholds:
  "amplification{cell:type=none maxAttempts=2}": ["value > 1.083", "value < 1.105"]
  "amplification{cell:type=none maxAttempts=3}": ["value > 1.210", "value < 1.234"]
  "amplification{cell:type=none maxAttempts=10}": ["value > 1.313", "value < 1.339"]
  "amplification{cell:type=token-bucket}": ["value < 1.11"]
seeds: 1..2
sweep:
  client.retry.budget.type: [none, token-bucket]
  client.retry.maxAttempts: [2, 3, 10]
captions:
  type=none: no budget
  type=token-bucket: retry budget
  maxAttempts=2: 2 attempts
  maxAttempts=3: 3 attempts
  maxAttempts=10: 10 attempts
