extends: base/mvcc.yaml
squall: 2
name: progress-overtakes
description: >
  Planted: a progress notification has the revision of the store, and is sent before the pending events.
labels: {plant: progress-overtakes, check: watch}
system:
  model: mvcc
  nodes: 1
load:
  steady:
    workload: {type: watch}
checks:
  - always: watch
expect: {violated: [watch]}
seeds: 1..10
