squall: 2
extends: postgres.yaml
name: postgres-fsyncgate
summary: PostgreSQL with data_sync_retry=on loses commits after a failed fsync
description: >
  Is it safe to retry a failed fsync? Not on Linux, which marks the unwritten pages as clean. With
  data_sync_retry=on, the next checkpoint succeeds without them, and recovery after a power loss
  skips the WAL that could restore them. By default, PostgreSQL panics and replays the WAL, and
  loses no commit.
labels: {class: durability, tier: server}
time: {limit: 3s}
system:
  groups:
    db: {nodes: 1}
load:
  app: {rate: 40/s, duration: 1s, workload: {recordCount: 20, requestDistribution: ycsb, valueFormat: number}}
faults:
  # The first fsync of the table's file fails.
  - {name: eio, kind: IOChaos, action: fault, path: data/base/5/16384, methods: [fsync], when: {fsync: data/base/5/16384}, duration: 1ms}
  - {name: first-checkpoint, kind: AppChaos, signal: checkpoint, at: 1100ms}
  - {name: second-checkpoint, kind: AppChaos, signal: checkpoint, at: 2s}
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 2500ms, duration: 100ms}
accept: [failed-command: first-checkpoint]
sweep:
  system.groups.db.options.environment.data_sync_retry: ["on", "off"]
expect: {violated: [no-lost-acked-write], cells: [data_sync_retry=on]}
seeds: 1..10
