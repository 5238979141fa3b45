squall: 2
name: unstable-happy-simulator
summary: The happy-simulator metastability demo is unstable, not metastable
description: >
  Is the metastability demo of happy-simulator metastable? No. At its load of 9/s, the server cannot
  meet the timeout even without the spike, so it is unstable. At 1/s, it recovers from the spike.
  Source: examples/metastable_state.py in happy-simulator.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 200s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: exponential, queueLimit: 0}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
captions:
  rate=1/s: 1/s
  rate=9/s: 9/s
  maxAttempts=1: no retries
  maxAttempts=5: 5 attempts
