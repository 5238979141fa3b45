squall: 2
extends: patroni.yaml
name: patroni-availability
summary: Downtime per year of two Patroni nodes in both replication modes
description: >
  How much downtime does synchronous replication add?
labels: {class: availability, tier: server}
time: {warmup: 3s, limit: 5s}
faults: []
availability:
  mttf: 90d
  mttr: 4h
  estimator: decompose
  services: [{name: writes, needed: any}]
  episodes: {settle: 60s, window: 60s, phase: 10s, pilot: 0, count: 14}
thresholds:
  "downtime{service:writes}": ["value < 1h"]
sweep:
  replication=system.groups.db.options.environment.REPLICATION: [async, sync]
seeds: 1
# tests/servers.sh replays only follower-lost:2-1 with system.groups.db.options.environment.REPLICATION=sync, and expects an outage of 15 to 45 s.
