squall: 2
name: membership-rollback
summary: libraft 0.15.0 crashes when a membership change is rolled back
description: >
  Can libraft 0.15.0 roll back a membership change? Not if a snapshot has removed the previous
  configuration from its log: the old leader then crashes. With a longer log, it does not. Sources:
  canonical/raft issues 250 and 323. The scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 2s, limit: 30s}
system:
  model: raft
  nodes: 5
  options: {snapshotThreshold: 64}
load:
  steady: {rate: 50/s, workload: {updateProportion: 100%, recordCount: 100}}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 8s, duration: 5s}
  - {name: remove, kind: AppChaos, signal: remove, value: 5, selector: {as: cut-off}, at: 8100ms}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: no-lost-acked-write}
sweep: {system.options.snapshotTrailing: [200, 2048]}
expect: {violated: ["crash:SIGSEGV", "crash:SIGABRT"], cells: [snapshotTrailing=200], library: "libraft 0.15.0"}
seeds: 1..20
captions:
  snapshotTrailing=200: log of 200 entries
  snapshotTrailing=2048: log of 2,048 entries
