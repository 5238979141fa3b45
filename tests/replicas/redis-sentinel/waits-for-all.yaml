squall: 2
extends: base.yml
name: redis-sentinel-waits-for-all
summary: Each write waits for both replicas, so no write is owed while a node is down
labels: {form: healthy}
time: {limit: 24s}
system:
  groups:
    db:
      options:
        wait: 2
        waitTimeout: 200ms
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
