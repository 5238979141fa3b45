extends: base/mvcc.yaml
squall: 2
name: revision-from-last-put
description: >
  Planted: recovery takes the revision from the last put, so the revisions of later deletes are used again.
labels: {plant: revision-from-last-put, check: revisions}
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
