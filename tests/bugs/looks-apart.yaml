extends: base/store.yaml
squall: 2
name: looks-apart
description: >
  Planted: BEGIN is missing before the reads of a transaction that only reads. Each SELECT sees the newest commit, so a
  writer gets between two of them.
labels: {plant: looks-apart, check: repeatable-read snapshot-isolation serializable}
system:
  model: sqlite-single
  nodes: 1
  options: {readers: 4}
load:
  steady:
    rate: 200/s
    workload: {type: list-append, recordCount: 3, readProportion: 50%, updateProportion: 50%}
checks:
  - always: {consistency: repeatable-read}
  - always: {consistency: snapshot-isolation}
  - always: {consistency: serializable}
expect: {violated: [repeatable-read, snapshot-isolation, serializable]}
seeds: 1..10
