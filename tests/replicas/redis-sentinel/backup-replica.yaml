squall: 2
extends: base.yml
name: redis-sentinel-backup-replica
summary: db-3 has the priority 0, so db-2 can replace the primary but has no eligible successor
labels: {form: healthy}
time: {limit: 24s}
system:
  groups:
    db:
      options:
        arguments: {db-3: [--replica-priority, 0]}
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
