squall: 2
extends: base.yml
name: redis-cluster-fails-over
summary: A replica replaces a primary that stays down
labels: {form: healthy}
time: {limit: 24s}
system: {faultModel: {mayLoseWrites: true}}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
