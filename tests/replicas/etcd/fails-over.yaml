squall: 2
extends: base.yml
name: etcd-fails-over
summary: The other 2 members elect a leader when the first one stays down
labels: {form: healthy}
time: {limit: 15s}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
