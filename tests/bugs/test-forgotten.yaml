extends: base/store.yaml
squall: 2
name: test-forgotten
description: >
  Planted: `test-and-set` sets and does not test. A transaction puts back what others have changed since it began.
labels: {plant: test-forgotten, check: snapshot-isolation}
system:
  model: tree
  nodes: 1
  options: {type: log, strategy: test-and-set}
load:
  steady:
    rate: 100/s
    workload: {type: list-append, minSteps: 2}
client: {retry: {maxAttempts: 1}}
checks:
  - always: {consistency: snapshot-isolation}
expect: {violated: [snapshot-isolation]}
seeds: 1..5
