squall: 2
extends: base.yml
name: redis-sentinel-disabled-command
summary: The servers have disabled the command SLAVEOF, so the Sentinels cannot promote a replica
labels: {form: broken}
time: {limit: 24s}
system:
  groups:
    db:
      options:
        arguments:
          db-1: [--rename-command, SLAVEOF, ""]
          db-2: [--rename-command, SLAVEOF, ""]
          db-3: [--rename-command, SLAVEOF, ""]
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
