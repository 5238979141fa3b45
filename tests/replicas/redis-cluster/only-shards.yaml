squall: 2
extends: base.yml
name: redis-cluster-only-shards
summary: The 3 shards have no replicas, so they owe neither copies nor a failover
labels: {form: healthy}
time: {limit: 24s}
system:
  nodes: 3
  faultModel: {mayLoseWrites: true}
  options:
    environment: {REPLICAS: 0}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
