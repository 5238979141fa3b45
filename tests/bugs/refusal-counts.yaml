extends: base/raft.yaml
squall: 2
name: refusal-counts
description: >
  Planted: whoever asked for votes takes every answer for a yes. That goes unnoticed until two nodes are candidates of
  one term, which takes a few elections; then both become leader. libraft 0.15.0, built without its assertions, often dies
  of what follows.
labels: {plant: refusal-counts, check: raft.election-safety}
faults:
  - {name: leader-dies, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, every: {mean: 1s, distribution: exponential}, duration: 100ms, between: [1s, 11s]}
checks:
  - always: {invariant: raft.election-safety}
expect: {violated: [raft.election-safety, raft.stays-available, "crash:SIGSEGV"]}
seeds: 1..20
