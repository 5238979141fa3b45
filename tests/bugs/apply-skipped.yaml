extends: base/raft.yaml
squall: 2
name: apply-skipped
description: >
  Planted: commands that are committed while a node writes a snapshot are not applied there. Disks are not equally fast,
  so replicas skip different ones and their contents drift apart.
labels: {plant: apply-skipped, check: state-machine-agreement}
system:
  options: {snapshotThreshold: 64, snapshotTrailing: 32}
checks:
  - always: {invariant: state-machine-agreement}
expect: {violated: [state-machine-agreement]}
seeds: 1..10
