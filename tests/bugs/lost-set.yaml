extends: base/store.yaml
squall: 2
name: lost-set
description: >
  Planted: as in wal-not-synced, a power loss takes commits back. An element that was acknowledged is gone.
labels: {plant: wal-not-synced, check: set sound-by-type}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full}
load:
  steady:
    workload: {type: set, recordCount: 2}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 2s, distribution: exponential}, between: [2s, 10s], duration: 50ms}
checks:
  - always: set
  - always: sound-by-type
expect: {violated: [set, sound-by-type]}
seeds: 1..10
