squall: 2
extends: base.yml
name: redis-evicting-cache
summary: The primary and the replica each evict keys at their memory limit, so they keep different ones
labels: {form: healthy}
system:
  options:
    arguments:
      n1: [--maxmemory, 2mb, --maxmemory-policy, allkeys-random, --repl-backlog-size, 16kb]
      n2: [--maxmemory, 1700kb, --maxmemory-policy, allkeys-random, --repl-backlog-size, 16kb, --replica-ignore-maxmemory, "no"]
load:
  writes: {rate: 60/s, workload: {recordCount: 300, valueSize: 8KiB}}
checks:
  - always: {invariant: stays-writable}
