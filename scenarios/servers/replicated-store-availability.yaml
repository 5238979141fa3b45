squall: 2
extends: replicated-store.yaml
name: replicated-store-availability
summary: Downtime per year of a small Raft store with 1, 3 and 5 members
description: >
  How many replicas meet an objective of 99.99%, or 53 min of downtime per year? Three do, because a failover takes about a second.
labels: {class: availability}
time: {warmup: 3s, limit: 5s}
system: {options: {compare: null}}  # REPLACE: remove this line for a plugin
load: {users: {rate: 4/s}}
faults: []
# REPLACE: how often a machine fails, and how long its repair takes
availability: {mttf: 90d, mttr: 4h, estimator: decompose, objective: 99.99%}
sweep: {system.nodes: [1, 3, 5]}
seeds: 1
# tests/scenarios/servers.sh replays only leader-lost:3-2 with system.nodes=3, and expects an outage of 0.2 to 5 s.
