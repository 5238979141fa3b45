squall: 2
name: snapshot-without-trailing
summary: A libraft snapshot without trailing entries loses writes
description: >
  libraft treats a snapshot with 0 trailing entries like one from the leader: it replaces the whole
  log. This discards acknowledged entries that arrived while the snapshot was written. The loss
  appears only when all nodes lose power simultaneously. With 1 trailing entry, nothing is lost.
  Source: snapshot_put in libraft's docs/io.rst.
labels: {class: storage, tier: pr}
time: {warmup: 1s, limit: 15s}
system:
  model: raft
  nodes: 3
  options: {snapshotThreshold: 64}
disk: {default: {fsync: {latency: 10ms}}}
load:
  writes: {rate: 300/s, workload: {updateProportion: 100%}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, at: 10s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
sweep: {system.options.snapshotTrailing: [0, 1]}
expect: {violated: [no-lost-acked-write], cells: [snapshotTrailing=0]}
seeds: 1..20
