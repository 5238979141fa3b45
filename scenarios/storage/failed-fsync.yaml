squall: 2
name: failed-fsync
summary: SQLite in WAL mode loses later commits after a failed fsync
description: >
  Can a failed fsync make SQLite lose later commits? Some fsync calls fail, and then power is lost.
  Yes, if the kernel marks the failed pages clean, as Linux does, and SQLite pads its WAL because
  powersafe overwrite is off. Otherwise nothing is lost. Source: Rebello et al., "Can Applications
  Recover from fsync Failures?" (USENIX ATC 2020).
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
captions:
  failedSync=clean: pages marked clean
  failedSync=dirty: pages stay dirty
  powersafeOverwrite=false: padded WAL
  powersafeOverwrite=true: unpadded WAL
