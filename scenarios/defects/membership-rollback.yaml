squall: 2
name: membership-rollback
summary: libraft 0.15.0 crashes when a membership change is rolled back
description: >
  A partitioned leader is told to remove a member, and the change reaches only its own log. After
  the partition, a newer leader rolls it back. The old leader looks up the previous configuration in
  an entry that a snapshot has removed, and libraft 0.15.0 crashes. The control configuration keeps
  more trailing entries and does not crash. The same seeds pass with libraft 0.18.1. Sources:
  canonical/raft issues 250 and 323. Skipped with other versions.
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
