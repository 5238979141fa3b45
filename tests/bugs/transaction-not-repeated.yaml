extends: base/raft.yaml
squall: 2
name: transaction-not-repeated
description: >
  Planted: when a transaction of committed commands fails, the replica rolls it back and goes on with the next commands.
  One database on a disk with errors then misses what the others have.
labels: {plant: transaction-not-repeated, check: state-machine-agreement}
system:
  model: raft-sqlite
faults:
  - {name: bad-disk, kind: IOChaos, action: fault, mode: one, methods: [write], path: "kv.db*", errno: EIO, percent: 5%, at: 3s, duration: 4s}
checks:
  - always: {invariant: state-machine-agreement}
expect: {violated: [state-machine-agreement]}
seeds: 1..20
