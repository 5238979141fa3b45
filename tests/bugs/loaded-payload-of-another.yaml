extends: base/raft.yaml
squall: 2
name: loaded-payload-of-another
description: >
  Planted: at boot the payload of the entry before is copied into memory where an entry of the same size follows. The
  file is right, its checksums are right, and what the node applies after a restart is not what the others applied.
labels: {plant: loaded-payload-of-another, check: state-machine-agreement}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, at: 3s, duration: 500ms}
checks:
  - always: {invariant: state-machine-agreement}
expect: {violated: [state-machine-agreement]}
seeds: 1..10
