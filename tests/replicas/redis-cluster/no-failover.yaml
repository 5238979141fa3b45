squall: 2
extends: base.yml
name: redis-cluster-no-failover
summary: All nodes have cluster-replica-no-failover, so no replica replaces its primary
labels: {form: broken}
time: {limit: 24s}
system:
  options:
    environment: {SETTINGS: --cluster-replica-no-failover yes}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
