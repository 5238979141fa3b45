squall: 2
name: redis-fork-fails
summary: Redis rejects all writes after it cannot fork for a snapshot
description: >
  Does Redis keep accepting writes when memory is too short for a background save? No. The fork
  fails with ENOMEM, and Redis logs "Can't save in background". It then rejects every write with
  MISCONF until a later save succeeds, which is several seconds after the shortage has ended. With
  `stop-writes-on-bgsave-error no`, writes continue, but the snapshot is out of date.
labels: {class: availability, tier: server}
time: {warmup: 0s, limit: 10s}
system:
  model: process
  nodes: 1
  options:
    requires: {redis-server: redis-server}
    command: [sh, -c, 'exec redis-server --protected-mode no --save "1 1" --stop-writes-on-bgsave-error $STOP']
    environment: {STOP: "yes"}
    probes: {redis.fork-failed: "save in background: fork"}
load:
  writes: {rate: 50/s, workload: {updateProportion: 100%}}
faults:
  - {name: shortage, kind: StressChaos, action: memory, headroom: 8MiB, outOfMemory: fail, between: [1500ms, 2500ms]}
sweep:
  system.options.environment.STOP: ["yes", "no"]
checks:
  - always: process.runs
  - sometimes: {probe: redis.fork-failed}
thresholds:
  "success{cell:STOP=yes}": ["rate < 60%"]
  "success{cell:STOP=no}": ["rate == 100%"]
seeds: 1..3
captions:
  STOP=yes: stop writes on error
  STOP=no: keep writing
