extends: base/store.yaml
squall: 2
name: bank-apart
description: >
  Planted: as in steps-apart, a transfer is two commits. Who reads all accounts between them misses the sum.
labels: {plant: steps-apart, check: bank}
system:
  model: sqlite-single
  nodes: 1
  options: {writers: 4, batch: 1, synchronous: normal}
load:
  steady:
    rate: 200/s
    workload: {type: bank, recordCount: 4}
checks:
  - always: bank
expect: {violated: [bank]}
seeds: 1..10
