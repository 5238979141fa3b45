squall: 2
name: wal-reset
summary: SQLite's WAL-reset bug loses writes during a concurrent checkpoint
description: >
  Can a concurrent checkpoint make SQLite lose writes? Yes, in versions 3.7.0 to 3.51.2
  (sqlite.org/wal.html#walresetbug). If a second connection starts a checkpoint just as a commit
  resets the WAL, acknowledged writes vanish or the database is corrupted. No call fails, and no
  power is lost. The scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: sqlite}
time: {warmup: 1s, limit: 22s}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full, readers: 1, checkpointInterval: 2ms, cachePages: 10}
load:
  steady: {rate: 200/s, arrivals: poisson, workload: {updateProportion: 70%, recordCount: 500, requestDistribution: uniform, valueSize: 400B}}
faults:
  - {name: restart, kind: NodeChaos, action: kill, every: 5s, between: [5s, 21s], duration: 100ms}
checks:
  - always: {invariant: sqlite.integrity}
  - always: {invariant: no-lost-acked-write}
sweep: {system.options.checkpointers: [0, 1]}
expect: {violated: [sqlite.integrity, no-lost-acked-write], cells: [checkpointers=1], library: "sqlite 3.7.0..3.51.2"}
seeds: 1..100
captions:
  checkpointers=0: only the writer checkpoints
  checkpointers=1: a second connection checkpoints
