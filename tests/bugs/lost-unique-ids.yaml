extends: base/store.yaml
squall: 2
name: lost-unique-ids
description: >
  Planted: as in wal-not-synced, a power loss takes commits back. Numbers that were given out are given out again.
labels: {plant: wal-not-synced, check: unique-ids}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full}
load:
  steady:
    workload: {type: unique-ids, recordCount: 2}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 2s, distribution: exponential}, between: [2s, 10s], duration: 50ms}
checks:
  - always: unique-ids
expect: {violated: [unique-ids]}
seeds: 1..10
