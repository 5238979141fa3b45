# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/postgres.yaml
name: postgres-18146
description: >
  VACUUM discards the dirty pages at the end of a table before it truncates the file. If a disk error makes
  the truncation fail, the primary continues with the old pages on its disk, and deleted rows return.
  Here clients fill the table, a checkpoint writes it, and clients delete the rows before the vacuum.
time: {limit: 5s}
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
  - {name: checkpoint, kind: AppChaos, signal: checkpoint, selector: {node: db-1}, at: 1100ms}
  - {name: disk-error, kind: IOChaos, action: fault, selector: {node: db-1}, path: "*base/*/16384", methods: [write], at: 3s, duration: 13ms}
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {node: db-1}, at: 3010ms}
accept: [failed-command: vacuum]
seeds: 1..1
