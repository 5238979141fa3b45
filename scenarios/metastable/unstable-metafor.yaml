squall: 2
name: unstable-metafor
description: >
  The example of Metafor's README, which is used to show metastability and has no healthy state at all: a server of 10
  requests a second with a queue of 100, 9.5 random arrivals a second, three seconds of patience and four retries. The
  saddle-node load of such clients is 8.57/s (squall predict), so the control arm collapses in every seed, spike or
  not: unstable. (The spike is that of the tool's simulations, ten times the load.) At 6.5/s the same clients are metastable, and at
  1.9/s, below the hidden capacity of 10 / 5, stable.
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 500s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: exponential, queueLimit: 100, onFull: reject}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
