extends: base/raft.yaml
squall: 2
name: replicas-apart
description: >
  Planted: as in apply-skipped, replicas do not apply what is committed while they write a snapshot. They never say the
  same again.
labels: {plant: apply-skipped, check: convergence}
system:
  options: {snapshotThreshold: 64, snapshotTrailing: 32}
checks:
  - always: convergence
expect: {violated: [convergence]}
seeds: 1..10
