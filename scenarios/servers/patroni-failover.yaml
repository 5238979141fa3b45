squall: 2
extends: patroni.yaml
name: patroni-failover
summary: A partitioned Patroni primary acknowledges commits that a failover discards, unless replication is synchronous
description: >
  What does a Patroni failover cost if the primary is partitioned from etcd and the standbys, but
  not from the client?
labels: {class: replication, tier: server}
time: {limit: 52s}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, every: {min: 3s, max: 13s}, duration: forever}
sweep:
  replication=system.groups.db.options.environment.REPLICATION: [async, sync]
expect: {violated: [no-lost-acked-write], cells: [replication=async]}
seeds: 1..5
