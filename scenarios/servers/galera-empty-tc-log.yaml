squall: 2
extends: galera.yaml
name: galera-empty-tc-log
summary: A Galera node cannot start after a kill leaves tc.log incomplete
description: >
  Does a Galera node start after every kill? No. Without a binary log, each start after a clean
  shutdown creates tc.log under its final name, and then fills it. After a kill between those steps,
  every later start fails with "Can't init tc log" until an operator deletes the file. In the control,
  the kill comes when MariaDB syncs the complete file.
labels: {class: defect, tier: server}
time: {limit: 6s}
system:
  groups:
    db: {nodes: 1, options: {environment: {VALUE_TYPE: BIGINT}, forbiddenLog: {galera.bad-tc-log: Can't init tc log}}}
    app: {options: {initialCopies: 0}}
load:
  app: {rate: 3/s, workload: {valueFormat: number}}
faults:
  - {name: restart, kind: NodeChaos, action: restart, gracePeriod: 3s, at: 500ms}
  - {name: crash, kind: NodeChaos, action: kill, when: {io: '*/tc.log', calls: create}, between: [500ms, 5s], duration: 100ms}
sweep:
  faults.crash.when.calls: [create, fsync]
expect: {violated: [galera.bad-tc-log, process.runs], cells: [calls=create], library: mariadbd ..11.8.9}
seeds: 1..1
seedsPerBoot: 1
captions:
  calls=create: kill after the creation
  calls=fsync: kill at the sync
  galera.bad-tc-log: a node could not start with its tc.log
