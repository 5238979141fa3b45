extends: base/raft.yaml
squall: 2
name: no-leader-no-writes
description: >
  Planted: a restarted node does not start its timer. After all nodes have restarted, no leader is elected, and every
  update fails.
labels: {plant: no-tick-after-restart, check: stays-writable}
faults:
  - {name: restart, kind: NodeChaos, action: kill, mode: all, at: 4s, duration: 200ms}
checks:
  - always: {invariant: stays-writable}
expect: {violated: [stays-writable]}
seeds: 1..5
