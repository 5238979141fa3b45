squall: 2
name: write-skew
summary: Snapshot isolation allows write skew; serializable does not
description: >
  Is snapshot isolation serializable? No. Two concurrent transactions can both commit although each
  read data that the other changed. This write skew violates serializability, but not snapshot
  isolation.
labels: {class: consistency, tier: pr, recommended: "yes"}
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
captions:
  isolation=serializable: serializable isolation
  isolation=snapshot: snapshot isolation
