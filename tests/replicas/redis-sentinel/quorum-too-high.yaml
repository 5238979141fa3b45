squall: 2
extends: base.yml
name: redis-sentinel-quorum-too-high
summary: The 3 Sentinels need a quorum of 4, so they never start a failover
labels: {form: broken}
time: {limit: 24s}
system:
  groups:
    sentinel:
      options:
        environment: {QUORUM: 4}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
