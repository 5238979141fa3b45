extends: base/mvcc.yaml
squall: 2
name: tombstone-compacted
description: >
  Planted: a compaction also discards the deletes at its own revision, where a watch may still start.
labels: {plant: tombstone-compacted, check: watch}
system:
  model: mvcc
  nodes: 1
load:
  steady:
    workload: {type: watch, watch: {compactProportion: 10%, duration: 200ms}}
checks:
  - always: watch
expect: {violated: [watch]}
seeds: 1..10
