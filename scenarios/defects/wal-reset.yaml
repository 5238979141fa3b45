squall: 2
name: wal-reset
description: >
  SQLite's WAL-reset bug (sqlite.org/wal.html#walresetbug), in every release from 3.7.0 (2010) to 3.51.2 (2026), and in
  Debian's 3.40.1. A writer commits, and another connection does nothing but checkpoint: a thread of the application, or
  a replicator. Once all of the WAL has been copied into the database, the next commit begins the WAL anew. If a
  checkpoint begins at that very moment, it does not notice, and notes down that the old, longer WAL has been copied. As
  the new one grows, its first pages count as copied too; they never are, and when the WAL begins anew once more they are
  gone. Acknowledged writes are missing or the database is corrupt, and no call
  fails when it happens. The control is the same
  database where only the writer checkpoints. No power is lost: the process is killed now and then because the model looks
  at the whole database when it starts. With a repaired SQLite all seeds pass: docs/reference/model-notes.md shows how.
  Skipped where SQLite is of another series.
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
expect: {violated: [sqlite.integrity, no-lost-acked-write], cells: [checkpointers=1], library: "sqlite 3.4"}
seeds: 1..100
