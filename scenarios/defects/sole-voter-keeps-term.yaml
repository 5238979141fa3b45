squall: 2
name: sole-voter-keeps-term
summary: A sole libraft voter elects itself without raising its term
description: >
  Does each term have one leader? Not in libraft 0.15.0 to 0.22.1 when a cluster shrinks to one
  voter. The leader n1 removes itself from a cluster of two. convertToCandidate then makes n2 the
  leader without an election, in the term of n1. If n1 had sent entries that n2 missed, two different
  entries would have the same index and term. In the control configuration two voters remain, and
  they hold an election. canonical/raft issue 227 discusses the shortcut.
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
