squall: 2
extends: redis-cluster.yaml
name: redis-cluster-partition
summary: A partitioned Redis Cluster primary acknowledges writes that the failover discards
description: >
  What happens to writes while a primary is partitioned from the other nodes, but not from the client?
  The primary accepts them until `cluster-node-timeout` has passed. Its replica then takes over without
  them. With WAIT 1, those writes are never acknowledged, and no acknowledged write is lost.
labels: {class: replication, tier: server}
time: {limit: 8s}
client: {callers: count}
load:
  writes: {rate: 30/s, workload: {recordCount: 200, requestDistribution: uniform, valueFormat: number}}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 1s, duration: 4s}
sweep:
  wait=system.groups.redis.options.wait: [0, 1]
thresholds:
  success: ["rate > 30%"]
expect: {violated: [no-lost-acked-write], cells: [wait=0]}
seeds: 1..10
seedsPerBoot: 1
