squall: 2
extends: base.yml
name: postgres-no-failover-manager
summary: The scenario promises a failover, but nothing promotes the standby
labels: {form: broken}
time: {limit: 12s}
system:
  faultModel:
    tolerates: [kill]
    failover: true
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
