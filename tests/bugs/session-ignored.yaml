extends: base/raft.yaml
squall: 2
name: session-ignored
description: >
  Planted: the store does not look at the sequence number of a session, so an update whose answer was lost is applied
  again when the client asks again, over what others have written in between.
labels: {plant: session-ignored, check: linearizable}
load:
  steady:
    workload: {recordCount: 3, readProportion: 50%, updateProportion: 50%}
network:
  clients: {latency: 1ms, jitter: 1ms, distribution: exponential, order: fifo, loss: 5%}
client: {timeout: 100ms}
checks:
  - always: {consistency: linearizable}
expect: {violated: [linearizable]}
seeds: 1..10
