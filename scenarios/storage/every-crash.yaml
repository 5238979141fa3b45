squall: 2
name: every-crash
summary: Which SQLite journal and synchronous settings survive power loss
description: >
  Which SQLite settings survive a power loss? Power is cut after each disk change in turn.
  `synchronous=extra` is always safe, and `full` is safe except with `journal=delete`. `normal` and
  `off` lose acknowledged writes or corrupt the database. This agrees with SQLite's documentation.
labels: {class: storage, tier: pr}
time: {warmup: 100ms, limit: 800ms}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: delete, synchronous: full}
load:
  writes: {rate: 200/s, workload: {updateProportion: 90%, recordCount: 20}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, crashAt: every-io, between: [300ms, 700ms], duration: 50ms}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
sweep:
  system.options.journal: [delete, truncate, persist, wal]
  system.options.synchronous: [extra, full, normal, "off"]
expect:
  violated: [no-lost-acked-write, sqlite.integrity]
  cells: [journal=delete synchronous=full, synchronous=normal, synchronous=off]
seeds: 1..200
