squall: 2
extends: patroni.yaml
name: patroni-failover
summary: A Patroni failover loses commits unless replication is synchronous
description: >
  What does a Patroni failover cost if the primary is partitioned from etcd and the standbys, but
  not from the client? With asynchronous replication, the old primary keeps committing until it
  demotes itself. The failover discards those commits, and the outage lasts for about 10 s. With
  synchronous replication, commits block as soon as the partition starts. None is lost, but the
  outage lasts for about 30 s.
labels: {class: replication, tier: server}
time: {limit: 52s}
load:
  app: {workload: {valueFormat: number}}
faults:
  # The random start time covers one cycle of Patroni's 10 s loop.
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, every: {min: 3s, max: 13s}, duration: forever}
sweep:
  replication=system.groups.db.options.environment.REPLICATION: [async, sync]
expect: {violated: [no-lost-acked-write], cells: [replication=async]}
seeds: 1..5
seedsPerBoot: 1
