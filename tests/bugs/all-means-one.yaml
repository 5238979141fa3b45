extends: base/store.yaml
squall: 2
name: all-means-one
description: >
  Planted: with `acks: all` a primary waits for the backup that has most instead of the one that has least. When the
  primary is gone and the backup that had been cut off takes over, what was answered is lost.
labels: {plant: all-means-one, check: no-lost-acked-write}
system:
  model: primary-backup
  options: {acks: all}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, mode: one, selector: {node: n2}, at: 3800ms, duration: 400ms}
  - {name: primary-dies, kind: NodeChaos, action: power-loss, mode: one, selector: {role: leader}, at: 4s, duration: 4s}
checks:
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-write]}
seeds: 1..10
