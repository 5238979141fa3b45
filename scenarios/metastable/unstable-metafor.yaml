squall: 2
name: unstable-metafor
summary: The Metafor README example is unstable, not metastable
description: >
  Is the example in Metafor's README metastable? No. At its load of 9.5/s, the server collapses even
  without a spike, so it is unstable. At 6.5/s it is metastable, and at 1.9/s it recovers.
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 500s, window: 1s}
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
    rate: 9.5/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    rate: 85.5/s
    startTime: 100s
    duration: 5s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 3s
  lateAnswers: ignore
  retry:
    maxAttempts: 5
    backoff: none
    retryOn: [timeout]
metastability: {trigger: spike, probe: {kind: retries-off, for: 120s}, recovered: goodput >= 0.8 * offered, timeouts: 20%, for: 10s, within: 200s}
expect: {verdicts: {unstable: [rate=9.5/s], metastable: [rate=6.5/s], stable: [rate=1.9/s]}}
seeds: 1..10
sweep:
  load.clients.rate: [1.9/s, 6.5/s, 9.5/s]
captions:
  rate=1.9/s: load 1.9/s
  rate=6.5/s: load 6.5/s
  rate=9.5/s: load 9.5/s
