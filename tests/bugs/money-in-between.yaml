extends: base/store.yaml
squall: 2
name: money-in-between
description: >
  Planted: each step of a transaction is committed by itself. Between two of them money has left one account and not
  reached the other, which the database shows to whoever looks into it.
labels: {plant: steps-apart, check: sql}
time: {warmup: 0s, limit: 2s}
system:
  model: sqlite-single
  nodes: 1
  options: {autoCheckpoint: 20}  # each check reads the whole WAL
load:
  steady:
    rate: 200/s
    workload: {type: bank}
checks:
  - always: {sql: SELECT total(value) FROM kv, equals: 0, every: 1ms}
expect: {violated: [sql]}
seeds: 1..10
