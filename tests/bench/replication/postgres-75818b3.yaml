# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/postgres.yaml
name: postgres-75818b3
description: >
  A checkpoint that starts during VACUUM's truncation of a table waits for it, but does not sync the truncated file.
  Recovery then starts after the truncation's record. Here the truncation is slow, and the primary loses power after
  the checkpoint. On btrfs, the file gets its old pages back, and deleted rows return.
time: {limit: 5s}
disk: {default: {filesystem: btrfs}}
load:
  app: {rate: 40/s, duration: 1s, workload: {recordCount: 10}}
  deletes:
    rate: 60/s
    target: app
    startTime: 1500ms
    duration: 1s
    workload: {recordCount: 10, requestDistribution: uniform, updateProportion: 100%, deletes: 100%, valueFormat: text}
faults:
  - {name: first-vacuum, kind: AppChaos, signal: vacuum, selector: {node: db-1}, at: 900ms}
  - {name: first-checkpoint, kind: AppChaos, signal: checkpoint, selector: {node: db-1}, at: 1100ms}
  - {name: slow-disk, kind: IOChaos, action: latency, delay: 1s, selector: {node: db-1}, path: "*base/*/16384", methods: [write], at: 3s, duration: 100ms}
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {node: db-1}, at: 3010ms}
  - {name: checkpoint, kind: AppChaos, signal: checkpoint, selector: {node: db-1}, at: 3200ms}
  - {name: crash, kind: NodeChaos, action: power-loss, unsynced: lost, selector: {node: db-1}, at: 4400ms, duration: 100ms}
seeds: 1..1
