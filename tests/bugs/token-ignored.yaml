extends: base/mvcc.yaml
squall: 2
name: token-ignored
description: >
  Planted: the resource accepts a write with a stale fencing token.
labels: {plant: token-ignored, check: lock}
system:
  model: mvcc
  nodes: 1
load:
  steady:
    workload: {type: lock, lock: {ttl: 200ms, holdTime: 100ms, pauseProportion: 50%}}
checks:
  - always: lock
expect: {violated: [lock]}
seeds: 1..10
