squall: 2
name: sole-voter-keeps-term
summary: A sole libraft voter elects itself without raising its term
description: >
  Does each term have one leader when a libraft cluster shrinks? Not in versions 0.15.0 to 0.22.1 if
  only one voter remains. That voter becomes the leader without an election, in the term of its
  predecessor. If two voters remain, they hold an election. See canonical/raft issue 227.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 1s, limit: 10s}
system: {model: raft, nodes: 2}
load:
  steady: {rate: 20/s, workload: {updateProportion: 100%, recordCount: 10}}
faults:
  - {name: n1-leads, kind: AppChaos, signal: transfer, value: 1, selector: {role: leader}, at: 4s}
  - {name: leave, kind: AppChaos, signal: remove, value: 1, selector: {node: n1}, at: 6s}
checks:
  - always: {invariant: raft.election-safety}
sweep: {system.nodes: [2, 3]}
expect: {violated: [raft.election-safety], cells: [nodes=2], library: "libraft 0.15..0.22"}
seeds: 1..20
captions:
  nodes=2: one voter left
  nodes=3: two voters left
