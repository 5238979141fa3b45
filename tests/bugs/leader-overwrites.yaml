extends: base/raft.yaml
squall: 2
name: leader-overwrites
description: >
  Planted: a leader whose last entry is still on its way to the disk takes it back and writes the new one in its place.
  The adapter's own invariant (disk and memory count alike) is broken, too.
labels: {plant: leader-overwrites, check: raft.leader-append-only}
time: {limit: 4s}
checks:
  - always: {invariant: raft.leader-append-only}
expect: {violated: [raft.leader-append-only, raft.append-follows-log]}
seeds: 1..5
