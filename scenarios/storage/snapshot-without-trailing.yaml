squall: 2
name: snapshot-without-trailing
summary: A libraft snapshot without trailing entries loses writes
description: >
  Is it safe to keep no log entries behind a libraft snapshot? No. libraft then replaces the whole
  log, including entries that arrived while the snapshot was written. If all nodes lose power, those
  acknowledged writes are lost. With one trailing entry, nothing is lost.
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
captions:
  snapshotTrailing=0: no trailing entries
  snapshotTrailing=1: one trailing entry
