squall: 2
name: membership-change-split-brain
formerName: two-majorities
summary: Split brain in libraft after two membership changes
description: >
  Can two membership changes split a libraft cluster? Yes. During a partition, the old leader adds a
  member while a new leader removes one. Each then has its own majority, and the writes of one side
  are lost. A write between the changes prevents this. This is the 2015 bug in Raft's membership
  change (https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E).
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 1s, limit: 40s}
system:
  model: raft
  nodes: 5
  options: {founders: 4}
load:
  before: {rate: 50/s, duration: 5s, workload: {updateProportion: 100%, recordCount: 50}}
  meanwhile: {rate: 10/s, startTime: 8s, duration: 3s, workload: {updateProportion: 100%, recordCount: 50}}
  after: {rate: 50/s, startTime: 25s, workload: {updateProportion: 50%, recordCount: 50}}
faults:
  - {name: n1-leads, kind: AppChaos, signal: transfer, value: 1, selector: {role: leader}, at: 2s}
  - {name: add, kind: AppChaos, signal: add, value: 5, selector: {role: leader}, at: 3s}
  - {name: standby, kind: AppChaos, signal: assign-standby, value: 5, selector: {role: leader}, at: 3500ms}
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {node: [n1, n5]}, target: {node: [n2, n3]}, at: 6s, duration: forever}
  - {name: cut-from-n4, kind: NetworkChaos, action: partition, mode: all, selector: {node: [n1, n5]}, target: {node: n4}, at: 6s, duration: 7s}
  - {name: voter, kind: AppChaos, signal: assign, value: 5, selector: {node: n1}, at: 6100ms}
  - {name: n2-leads, kind: AppChaos, signal: transfer, value: 2, selector: {node: [n3, n4], role: leader}, at: 10s}
  - {name: other-side, kind: NetworkChaos, action: partition, selector: {node: n4}, target: {node: [n2, n3]}, at: 11s, duration: forever}
  - {name: remove, kind: AppChaos, signal: remove, value: 1, selector: {node: n2}, at: 11100ms}
checks:
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
sweep: {load.meanwhile.rate: [0/s, 10/s]}
captions:
  rate=0/s: no writes between the changes
  rate=10/s: writes between the changes
expect:
  violated: [raft.leader-completeness, state-machine-agreement, no-lost-acked-write, raft.stays-available]
  cells: [rate=0/s]
  library: [libraft 0.15.0, libraft 0.22]
seeds: 1..20
