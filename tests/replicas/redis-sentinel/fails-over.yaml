squall: 2
extends: base.yml
name: redis-sentinel-fails-over
summary: The Sentinels replace a primary that stays down, and then its successor
labels: {form: healthy}
time: {limit: 24s}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
