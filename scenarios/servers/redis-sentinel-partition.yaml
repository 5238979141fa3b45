squall: 2
extends: redis-sentinel.yaml
name: redis-sentinel-partition
summary: A partitioned Redis primary acknowledges writes that a Sentinel failover discards
description: >
  What happens to writes while the primary is partitioned from its replicas and the Sentinels, but
  not from the client? The Sentinels promote a replica, and the client keeps writing to the old
  primary. When the partition ends, the old primary becomes a replica and discards those writes.
  With WAIT 1, writes fail until the client finds the new primary, and no acknowledged write is lost.
labels: {class: replication, tier: server}
time: {limit: 18s}
load:
  writes: {workload: {valueFormat: number}}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 2s, duration: 4s}
sweep:
  wait=system.groups.app.options.environment.WAIT: [0, 1]
expect: {violated: [no-lost-acked-write], cells: [wait=0]}
seeds: 1..10
