extends: base/store.yaml
squall: 2
name: wal-not-synced
description: >
  Planted: the file system under SQLite does not sync the write-ahead log. COMMIT returns, the client is answered, and a
  power loss takes the commit back. The database stays sound: only clients can see it.
labels: {plant: wal-not-synced, check: no-lost-acked-write}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 2s, distribution: exponential}, between: [2s, 10s], duration: 50ms}
checks:
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-write]}
seeds: 1..10
