extends: base/mvcc.yaml
squall: 2
name: past-reads-latest
description: >
  Planted: a read ignores its revision and returns the latest value.
labels: {plant: past-reads-latest, check: revisions}
system:
  model: mvcc
  nodes: 1
load:
  steady:
    workload: {type: watch}
checks:
  - always: revisions
expect: {violated: [revisions]}
seeds: 1..10
