extends: base/raft.yaml
squall: 2
name: restore-loses-key
description: >
  Planted: a node that is filled from a snapshot loses the value of one key. The snapshot's digest was right; the digest
  of what the node holds afterwards is not that of the others.
labels: {plant: restore-loses-key, check: state-machine-agreement}
system:
  options: {snapshotThreshold: 64, snapshotTrailing: 32}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, at: 4s, duration: 1s}
checks:
  - always: {invariant: state-machine-agreement}
expect: {violated: [state-machine-agreement]}
seeds: 1..10
