squall: 2
extends: redis-cluster.yaml
name: redis-cluster-interrupted-migration
summary: In Redis 7.0, a failover during a slot migration takes the importing primary down
description: >
  What happens if the source of a slot migration fails over? The importing primary ignores the new
  owner's claim to that slot. When the old owner returns as a replica, the slot has no owner there,
  so that primary answers CLUSTERDOWN for all its keys until an operator repairs the slot. A crash
  after the migration is harmless.
labels: {class: replication, tier: server}
time: {limit: 8s}
client: {callers: count}
load:
  writes: {workload: {valueFormat: number}}
faults:
  - {name: migrate, kind: AppChaos, signal: migrate, selector: {node: n1}, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n1}, at: 1100ms, duration: 3500ms}
accept: [failed-command: migrate]
checks:
  - always: {name: cluster-is-up, command: redis-cli cluster info | grep state:ok}
sweep:
  faults.crash.at: [1100ms, 2s]
thresholds:
  success: ["rate > 5%"]
expect: {violated: [cluster-is-up], cells: [at=1100ms], library: redis-server ..7.0}
seeds: 1..10
seedsPerBoot: 1
captions:
  at=1100ms: crash during the migration
  at=2s: crash after the migration
  cluster-is-up: a node reported that the cluster was down
