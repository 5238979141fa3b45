squall: 2
name: write-skew
summary: Snapshot isolation allows write skew; serializable does not
description: >
  Under snapshot isolation, two concurrent transactions with disjoint writes both commit, although
  each read data that the other changed. The transaction checker finds such a pair as a violation of
  serializability. It finds no violation of snapshot isolation.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 10s, window: 100ms}
system: {model: raft-sqlite, nodes: 3}
load:
  transactions: {rate: 300/s, arrivals: poisson, workload: {type: list-append, minSteps: 2}}
client: {count: 100, deadline: 2s, timeout: 500ms}
checks:
  - always: {consistency: snapshot-isolation}
  - always: {consistency: serializable}
sweep:
  system.options.isolation: [serializable, snapshot]
expect: {violated: [serializable], cells: [isolation=snapshot]}
seeds: 1..10
