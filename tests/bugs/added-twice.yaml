extends: base/store.yaml
squall: 2
name: added-twice
description: >
  Planted: what a node has added to a counter so far is gossiped beside what it had added before, and not instead of it.
labels: {plant: added-twice, check: sound-by-type}
system:
  model: crdt
  options: {type: counter}
load:
  steady:
    workload: {type: counter, recordCount: 5}
client: {route: random, retry: {maxAttempts: 1}}
checks:
  - always: sound-by-type
expect: {violated: [sound-by-type]}
seeds: 1..10
