extends: base/raft.yaml
squall: 2
name: answered-before-committed
description: >
  Planted: the leader answers an update when it has the request, not when it is committed. A leader that is cut off from
  the others goes on answering until it steps down; when it is back its entries are overwritten.
labels: {plant: answered-before-committed, check: no-lost-acked-write}
faults:
  - {name: split, kind: NetworkChaos, action: partition, mode: one, selector: {role: leader}, every: {mean: 2s, distribution: exponential}, duration: 1s, between: [2s, 9s]}
checks:
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-write]}
seeds: 1..20
