extends: base/store.yaml
squall: 2
name: steps-apart
description: >
  Planted: each step of a transaction is committed by itself, so others get between them.
labels: {plant: steps-apart, check: read-uncommitted read-committed}
system:
  model: sqlite-single
  nodes: 1
  options: {writers: 4, batch: 1, synchronous: normal}
load:
  steady:
    rate: 200/s
    workload: {type: list-append, recordCount: 3, readProportion: 50%, updateProportion: 50%}
checks:
  - always: {consistency: read-uncommitted}
  - always: {consistency: read-committed}
expect: {violated: [read-uncommitted, read-committed]}
seeds: 1..10
