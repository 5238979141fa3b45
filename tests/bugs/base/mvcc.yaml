squall: 2
name: base-mvcc
description: What the scenarios of bugs planted into the model mvcc have in common.
time: {warmup: 0s, limit: 6s}
network:
  default: {latency: 1ms, jitter: 1ms, distribution: exponential, loss: 1%}
load:
  steady: {rate: 100/s}
client:
  timeout: 100ms
  deadline: 300ms
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: 700ms, between: [500ms, 5s], duration: 50ms}
