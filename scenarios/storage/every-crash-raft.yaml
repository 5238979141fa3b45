squall: 2
name: every-crash-raft
summary: squall's two Raft log stores survive a power loss at every disk operation
description: >
  Do squall's own Raft log stores survive a power loss at any moment? They hold the log of an
  unmodified libraft, whose disk code does not run. Power is cut after each disk change in turn, and
  the node restarts from what the disk kept. Both stores survive every such state. Without fsync,
  acknowledged writes are lost.
labels: {class: storage, tier: pr}
time: {warmup: 500ms, limit: 2s}
system:
  model: raft
  nodes: 1
  options: {electionTimeout: 200ms, heartbeatTimeout: 50ms, snapshotThreshold: 16, snapshotTrailing: 8, segmentSize: 4KiB}
load:
  writes: {rate: 100/s, workload: {updateProportion: 90%, recordCount: 20}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, crashAt: every-state, between: [1s, 1200ms], duration: 50ms}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
sweep:
  system.options.logStore: [segments, bolt]
  system.options.noSync: [false, true]
expect:
  violated: [no-lost-acked-write, sqlite.integrity, "crash:SIGSEGV"]
  cells: [noSync=true]
seeds: 1..650
captions:
  logStore=segments: squall's segment files
  logStore=bolt: squall's B+tree file
  noSync=false: fsync
  noSync=true: no fsync
