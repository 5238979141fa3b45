squall: 2
extends: postgres.yaml
name: postgres-failover
summary: A PostgreSQL failover to a lagging standby loses commits, even with ANY 1
description: >
  Does a failover keep acknowledged commits? Only if the promoted standby has them. Here db-2 is
  partitioned, the primary loses power, and an operator promotes db-2. With ANY 1, db-3 alone
  acknowledged the latest commits, so they are lost. With ANY 2, commits wait for db-2, and none is
  lost.
labels: {class: replication, tier: server}
time: {limit: 7s}
system:
  groups:
    # The operator does not point db-3 at the new primary. Without `except`, it fails replicas-agree.
    db: {nodes: 3, options: {replicas: {except: [db-3]}}}
load:
  app: {rate: 15/s, workload: {recordCount: 1000, requestDistribution: uniform, valueFormat: number}}
faults:
  - {name: lag, kind: NetworkChaos, action: partition, selector: {node: db-2}, at: 1s, duration: 600ms}
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {role: leader}, at: 1500ms, duration: forever}
  - {name: promote, kind: AppChaos, signal: promote, selector: {node: db-2}, at: 1700ms}
  # The new primary has too few standbys for synchronous commits.
  - {name: stop-waiting, kind: AppChaos, signal: stop-waiting, selector: {node: db-2}, at: 1900ms}
sweep:
  standbys=system.groups.db.options.environment.synchronous_standby_names: [ANY 1 (*), ANY 2 (*)]
expect: {violated: [no-lost-acked-write], cells: [ANY 1]}
seeds: 1..10
