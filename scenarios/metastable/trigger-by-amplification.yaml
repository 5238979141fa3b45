squall: 2
name: trigger-by-amplification
summary: Load and capacity triggers against both kinds of amplification
description: >
  What does a metastable failure need? It needs both a large trigger and an amplifier. The trigger
  is more load or less capacity for 5 s. The amplifier is retries or costly errors. All four
  combinations keep the server down. With a small trigger, or without an amplifier, it recovers.
  Source: Huang et al., "Metastable Failures in the Wild" (OSDI 2022).
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 80s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 10ms, serviceLaw: deterministic, queueLimit: 0, cancellation: deadline, errorCost: 0s}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 100us, bandwidth: unlimited}
load:
  users: {rate: 70/s, arrivals: poisson, workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: more-load, kind: LoadChaos, action: scale, factor: 250%, at: 20s, duration: 5s}
  - {name: less-capacity, kind: StressChaos, action: capacity, factor: 20%, mode: all, at: 20s, duration: 5s}
metastability: {probe: restart, within: 20s}
expect:
  verdicts:
    metastable:
      - maxAttempts=2 more-load.factor=250%
      - maxAttempts=2 more-load.factor=100% less-capacity.factor=20%
      - errorCost=15ms maxAttempts=1 more-load.factor=250%
      - errorCost=15ms maxAttempts=1 more-load.factor=100% less-capacity.factor=20%
    stable: all
seeds: 1..3
sweep:
  system.options.cancellation: [none, deadline, none]
  system.options.errorCost: [0s, 15ms, 0s]
  client.retry.maxAttempts: [2, 1, 1]
  faults.more-load.factor: [250%, 120%, 100%, 100%]
  faults.less-capacity.factor: [100%, 100%, 20%, 80%]
zip:
  amplification: [system.options.cancellation, system.options.errorCost, client.retry.maxAttempts]
  trigger: [faults.more-load.factor, faults.less-capacity.factor]
captions:
  cancellation=none errorCost=0s maxAttempts=2: retries
  cancellation=deadline errorCost=15ms maxAttempts=1: costly errors
  cancellation=none errorCost=0s maxAttempts=1: no amplification
  more-load.factor=250% less-capacity.factor=100%: load 250%
  more-load.factor=120% less-capacity.factor=100%: load 120%
  more-load.factor=100% less-capacity.factor=20%: capacity 20%
  more-load.factor=100% less-capacity.factor=80%: capacity 80%
