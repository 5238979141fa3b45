squall: 2
name: membership-change-before-commit
summary: libraft loses acknowledged writes when a new leader changes the members too early
description: >
  Is it safe for a new libraft leader to change the members at once? Not in versions 0.15.0 to
  0.22.1, which do not wait for a commit in the new term. If the node n4 is cut off before it stores
  an entry of that term, it forms a second majority with the old leader, and acknowledged writes are
  lost. If it is cut off 300 ms later, nothing is lost.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 1s, limit: 24s}
system: {model: raft, nodes: 4}
load:
  steady: {rate: 25/s, workload: {updateProportion: 60%, recordCount: 20}}
faults:
  - {name: n1-leads, kind: AppChaos, signal: transfer, value: 1, selector: {role: leader}, at: 3s}
  - {name: two-sides, kind: NetworkChaos, action: partition, selector: {node: n1}, target: {node: [n2, n3]}, at: 5s, duration: forever}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 5s, duration: 7s}
  - {name: remove-n2, kind: AppChaos, signal: remove, value: 2, selector: {node: n1}, at: 5010ms}
  - {name: crash-n4, kind: NodeChaos, action: kill, selector: {node: n4}, when: {event: leader, after: 0s}, between: [5s, 12s], duration: 50ms}
  - {name: cut-n4, kind: NetworkChaos, action: partition, selector: {node: n4}, target: {node: [n2, n3]},
     when: {event: leader, after: 0s}, between: [5s, 12s], duration: forever}
  - {name: remove-n1, kind: AppChaos, signal: remove, value: 1, selector: {as: event}, when: {event: leader, after: 200ms}, between: [5s, 12s]}
checks:
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: no-lost-acked-write}
sweep:
  cut=faults.cut-n4.when.after: [0s, 300ms]
  crash=faults.crash-n4.when.after: [0s, 300ms]
zip: {delay: [faults.cut-n4.when.after, faults.crash-n4.when.after]}
captions:
  cut=0s crash=0s: n4 cut off at once
  cut=300ms crash=300ms: n4 cut off 300 ms later
expect: {violated: [raft.leader-completeness, no-lost-acked-write], cells: [cut=0s], library: "libraft 0.15..0.22"}
seeds: 1..20
