extends: base/raft.yaml
squall: 2
name: log-term-forged
description: >
  Planted: a request for votes carries the candidate's term where the term of its last entry belongs, so every log looks
  up to date. A node that was cut off, and therefore has a higher term and an older log, is elected when it is back, and
  what was committed meanwhile is not in its log. A follower that is told to overwrite committed entries gives up,
  or frees them twice in libraft 0.22.
labels: {plant: log-term-forged, check: raft.leader-completeness}
faults:
  - {name: split, kind: NetworkChaos, action: partition, mode: one, every: {mean: 2s, distribution: exponential}, duration: 1s, between: [2s, 10s]}
checks:
  - always: {invariant: raft.leader-completeness}
expect: {violated: [raft.leader-completeness, raft.stays-available, "crash:SIGABRT"]}
seeds: 1..20
