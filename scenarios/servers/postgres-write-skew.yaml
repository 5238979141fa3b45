squall: 2
extends: postgres.yaml
name: postgres-write-skew
summary: PostgreSQL's REPEATABLE READ allows write skew
description: >
  Is REPEATABLE READ serializable? No, it is snapshot isolation. Two transactions can each read a
  key that the other writes, and both commit (write skew, G2-item). SERIALIZABLE aborts one of them.
labels: {class: consistency, tier: server}
time: {limit: 2s}
system:
  groups:
    db: {nodes: 1, options: {protocol: postgres}}
    app: null  # the built-in client replaces the recipe's
load:
  app:
    target: db
    rate: 150/s
    arrivals: poisson
    workload: {type: list-append, recordCount: 4, requestDistribution: uniform, minSteps: 2, updateProportion: 40%}
faults: []
checks:
  - always: {consistency: snapshot-isolation}
  - always: {consistency: serializable}
sweep:
  isolation=system.groups.db.options.environment.default_transaction_isolation: [repeatable read, serializable]
expect: {violated: [serializable], cells: [repeatable read]}
seeds: 1..10
