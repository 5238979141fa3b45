squall: 2
extends: base.yml
name: postgres-no-promise
summary: Nothing promotes the standby, and the scenario promises no failover
labels: {form: healthy}
time: {limit: 12s}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
