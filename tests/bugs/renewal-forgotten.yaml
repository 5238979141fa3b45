extends: base/mvcc.yaml
squall: 2
name: renewal-forgotten
description: >
  Planted: a renewal is acknowledged, but the lease keeps its expiry time.
labels: {plant: renewal-forgotten, check: lease}
system:
  model: mvcc
  nodes: 1
load:
  steady:
    workload: {type: lock, lock: {ttl: 300ms}}
checks:
  - always: lease
expect: {violated: [lease]}
seeds: 1..10
