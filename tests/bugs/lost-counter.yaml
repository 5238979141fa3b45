extends: base/store.yaml
squall: 2
name: lost-counter
description: >
  Planted: as in wal-not-synced, a power loss takes commits back. What was added is gone from the sum.
labels: {plant: wal-not-synced, check: counter sound-by-type}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full}
load:
  steady:
    workload: {type: counter, recordCount: 2}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 2s, distribution: exponential}, between: [2s, 10s], duration: 50ms}
checks:
  - always: counter
  - always: sound-by-type
expect: {violated: [counter, sound-by-type]}
seeds: 1..10
