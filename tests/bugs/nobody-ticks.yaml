extends: base/raft.yaml
squall: 2
name: nobody-ticks
description: >
  Planted: a node that comes back does not start its ticks. When all have been restarted nobody asks for an election any
  more, and nobody leads until the end.
labels: {plant: no-tick-after-restart, check: leader-stays}
faults:
  - {name: restart, kind: NodeChaos, action: kill, mode: all, at: 4s, duration: 200ms}
checks:
  - always: {invariant: leader-stays}
expect: {violated: [leader-stays]}
seeds: 1..5
