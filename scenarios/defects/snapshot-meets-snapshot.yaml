squall: 2
name: snapshot-meets-snapshot
summary: libraft 0.22 crashes if a snapshot arrives while it writes its own
description: >
  Can a follower receive the leader's snapshot while it writes its own? Not in libraft 0.22.1, which
  postpones the installation and then crashes on a cleared pointer (takeSnapshotCb). With a longer
  log, the leader sends no snapshot. The scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 2s, limit: 15s}
system:
  model: raft
  nodes: 3
  options: {snapshotThreshold: 64, snapshotTrailing: 16, preVote: true}
load:
  steady: {rate: 100/s, workload: {updateProportion: 100%, recordCount: 1000}}
faults:
  - {name: slow-disk, kind: IOChaos, action: latency, selector: {role: follower}, path: raft.tmp, methods: [fsync], delay: {latency: 5s}, at: 4s, duration: 4s}
  - {name: cut, kind: NetworkChaos, action: partition, selector: {as: slow-disk}, at: 5s, duration: 2s}
checks:
  - always: {invariant: no-lost-acked-write}
sweep: {system.options.snapshotTrailing: [16, 2048]}
expect: {violated: ["crash:SIGSEGV"], cells: [snapshotTrailing=16], library: "libraft 0.22.1"}
seeds: 1..10
