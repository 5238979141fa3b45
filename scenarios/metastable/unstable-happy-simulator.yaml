squall: 2
name: unstable-happy-simulator
summary: The happy-simulator metastability demo is unstable, not metastable
description: >
  Reproduces examples/metastable_state.py from happy-simulator: capacity 10/s, load 9/s, a 500 ms
  timeout and 5 attempts. The timeout equals the mean latency, so every control run collapses
  without the spike: unstable. `squall predict --capacity 10/s --timeout 500ms --retries 4 --load
  9/s` gives a maximum load of 5.4/s for random arrivals. At 1/s, below the hidden capacity of 2/s,
  the server recovers from the spike.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 200s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: exponential, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  clients:
    executor: constant-arrival-rate
    rate: 9/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    rate: 11/s
    startTime: 20s
    duration: 10s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 500ms
  lateAnswers: ignore
  retry:
    maxAttempts: 5
    backoff: none
    retryOn: [timeout]
metastability: {trigger: spike, probe: {kind: retries-off, for: 300s}, recovered: goodput >= 0.9 * offered, timeouts: 5%, for: 20s, within: 150s}
expect: {verdicts: {unstable: [rate=9/s], stable: all}}
seeds: 1..10
sweep:
  load.clients.rate: [1/s, 9/s]
  client.retry.maxAttempts: [1, 5]
