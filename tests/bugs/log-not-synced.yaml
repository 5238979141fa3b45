extends: base/raft.yaml
squall: 2
name: log-not-synced
description: >
  Planted: store_append forgets the sync. As long as the machines run nobody notices; when all lose power at once, what
  was acknowledged since the last sync is gone. The load is low, for the store refuses to start with a log that has holes:
  it takes the loss of the very last entries to fool it.
labels: {plant: log-not-synced, check: no-lost-acked-write}
time: {limit: 20s}
load:
  steady:
    rate: 1/s
    workload: {recordCount: 5, readProportion: 0%, updateProportion: 100%}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 400ms, distribution: exponential}, between: [2s, 18s], duration: 100ms}
checks:
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-write]}
seeds: 1..20
