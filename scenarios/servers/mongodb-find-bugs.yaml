squall: 2
extends: mongodb.yaml
name: mongodb-find-bugs
summary: MongoDB under the generic fault mix
description: >
  Which bugs does MongoDB have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 30s}
system:
  groups:
    db:
      options:
        compare: /usr/bin/python3 ./mongodb_admin.py dump
        probes:
          mongodb.short-journal: 'WiredTigerLog.*failed to read 128 bytes at offset 128'
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults: []
load:
  writes: {rate: 5/s, workload: {recordCount: 10, deletes: 15%}}
  large: {rate: 0.2/s, arrivals: poisson, target: app, workload: {recordCount: 3, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.agrees}
knownDefects:
  - signature: mongodb.fatal
    after: mongodb.short-journal
    consequences: ['process.runs exited with status 14*']
    reason: see mongodb-short-journal
thresholds:
  success: ["rate > 5%"]
seeds: 2..2  # that failure can leave a replica that cannot be compared
