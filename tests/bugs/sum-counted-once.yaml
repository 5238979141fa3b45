extends: base/store.yaml
squall: 2
name: sum-counted-once
description: >
  Planted: where both sides of a merge hold the same number, it is taken for the result. One of two equal additions is gone.
labels: {plant: equal-sums-are-one, check: model.always}
system:
  model: branch
  options: {type: counter}
load:
  steady:
    workload: {type: counter, recordCount: 5}
client: {route: random, retry: {maxAttempts: 1}}
checks:
  - always: model.always
expect: {violated: [merge.laws]}
seeds: 1..10
