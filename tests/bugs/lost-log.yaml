extends: base/store.yaml
squall: 2
name: lost-log
description: >
  Planted: as in wal-not-synced, a power loss takes commits back. A record that was acknowledged is gone, and the next one gets its offset.
labels: {plant: wal-not-synced, check: log}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full}
load:
  steady:
    workload: {type: log, recordCount: 2}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 2s, distribution: exponential}, between: [2s, 10s], duration: 50ms}
checks:
  - always: log
expect: {violated: [log]}
seeds: 1..10
