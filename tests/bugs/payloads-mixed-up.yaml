extends: base/raft.yaml
squall: 2
name: payloads-mixed-up
description: >
  Planted: whoever receives entries does not move past the first payload, so the second entry of a message gets the bytes
  of the first one, the third those of the second. One entry at a time is right: it takes a backlog to see it.
labels: {plant: payloads-mixed-up, check: raft.log-matching}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, at: 3s, duration: 1s}
checks:
  - always: {invariant: raft.log-matching}
expect: {violated: [raft.log-matching]}
seeds: 1..10
