extends: base/store.yaml
squall: 2
name: removal-not-passed-on
description: >
  Planted: a node hears that an element was removed, and keeps it. Whoever asks there finds it again.
labels: {plant: removal-not-passed-on, check: sound-by-type}
system:
  model: crdt
  options: {type: set}
load:
  steady:
    workload: {type: members, recordCount: 5}
client: {route: random, retry: {maxAttempts: 1}}
checks:
  - always: sound-by-type
expect: {violated: [sound-by-type]}
seeds: 1..10
