squall: 2
extends: postgres.yaml
name: postgres-async-commit
summary: PostgreSQL with synchronous_commit=off loses commits in a power loss
description: >
  What does synchronous_commit=off risk? PostgreSQL acknowledges a commit before the WAL writer
  syncs it, so a power loss discards the latest commits. With synchronous_commit=on, none is lost.
labels: {class: durability, tier: server}
time: {limit: 1200ms}
system:
  groups:
    db: {nodes: 1, options: {protocol: postgres}}
    app: null  # the built-in client replaces the recipe's
load:
  app: {target: db, rate: 100/s, workload: {recordCount: 1000, requestDistribution: uniform}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 750ms, duration: 100ms}
sweep:
  system.groups.db.options.environment.synchronous_commit: ["off", "on"]
expect: {violated: [no-lost-acked-write], cells: [synchronous_commit=off]}
seeds: 1..10
