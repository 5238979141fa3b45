squall: 2
name: failed-fsync
summary: SQLite in WAL mode loses later commits after a failed fsync
description: >
  10% of fsync calls fail, and then power is lost. Linux marks the affected pages clean, so the next
  fsync succeeds without them (Rebello et al., "Can Applications Recover from fsync Failures?",
  USENIX ATC 2020). Without powersafe overwrite, SQLite pads each WAL commit to a sector boundary.
  If that padding is lost, recovery stops there and drops all later commits. Nothing is lost if the
  pages stay dirty or padding is off.
labels: {class: storage, tier: pr}
time: {warmup: 1s, limit: 12s, window: 100ms}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: full}
load:
  writes: {rate: 100/s, arrivals: poisson, workload: {recordCount: 50, scrambled: false, updateProportion: 80%}}
faults:
  - {name: failing, kind: IOChaos, action: fault, methods: [fsync], errno: EIO, percent: 10%, between: [2s, 6s]}
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 6s, duration: 500ms}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
sweep:
  disk.default.failedSync: [clean, dirty]
  system.options.powersafeOverwrite: [false, true]
expect: {violated: [no-lost-acked-write], cells: [failedSync=clean powersafeOverwrite=false]}
seeds: 1..40
