squall: 2
name: shared-database
summary: SQLite with concurrent writers, readers and backups in power losses
description: >
  Which SQLite journal mode suits concurrent writers, readers and backups? They share one database
  while power fails repeatedly. WAL mode is faster, because readers and writers do not block each
  other. Neither mode loses an acknowledged write or corrupts the database.
labels: {class: storage, tier: pr}
time: {warmup: 1s, limit: 20s}
system:
  model: sqlite-single
  nodes: 1
  options: {writers: 3, readers: 2, backupInterval: 500ms, synchronous: extra}
load:
  steady: {rate: 300/s, arrivals: poisson, workload: {updateProportion: 50%, recordCount: 100, requestDistribution: uniform, valueSize: 400B}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, every: 5s, between: [5s, 19s], duration: 100ms}
checks:
  - always: {invariant: sqlite.integrity}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: state-machine-agreement}
  - always: {consistency: linearizable}
sweep: {system.options.journal: [wal, truncate]}
expect: pass
seeds: 1..20
captions:
  journal=wal: WAL
  journal=truncate: rollback journal
