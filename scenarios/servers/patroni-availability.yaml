squall: 2
extends: patroni.yaml
name: patroni-availability
summary: Downtime per year of two Patroni nodes in both replication modes
description: >
  How much downtime does synchronous replication add? A failed standby then blocks commits for about
  30 s, until Patroni stops waiting for it. Each PostgreSQL node loses power every 90 days on
  average, and its repair takes 4 hours. etcd never fails.
labels: {class: availability, tier: server}
time: {warmup: 3s, limit: 5s}
load:
  app: {workload: {valueFormat: number}}
faults: []
availability:
  mttf: 90d
  mttr: 4h
  estimator: decompose
  services: [{name: writes, needed: any}]
  episodes: {settle: 60s, window: 60s, phase: 10s, pilot: 0, count: 14}
accept: [never-fails: etcd]
thresholds:
  "downtime{service:writes,cell:replication=async}": ["value > 3m", "value < 4.2m"]
  "downtime{service:writes,cell:replication=sync}": ["value > 4.2m", "value < 7m"]
sweep:
  replication=system.groups.db.options.environment.REPLICATION: [async, sync]
seeds: 1
seedsPerBoot: 1
# tests/scenarios/servers.sh replays only follower-lost:2-1 with system.groups.db.options.environment.REPLICATION=sync, and expects an outage of 15 to 45 s.
