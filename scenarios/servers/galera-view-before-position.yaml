squall: 2
extends: galera.yaml
name: galera-view-before-position
summary: A Galera node aborts at its restart after a kill during a membership change
description: >
  Does a Galera node rejoin after every kill? No. MariaDB commits each new view, and then stores its
  position in a second write. After a kill between them, the restarted node aborts with "SST script
  passed bogus GTID" and invalidates its state. In the control, the kill follows the second write.
labels: {class: defect, tier: server}
time: {limit: 9s}
system:
  groups:
    db: {options: {environment: {VALUE_TYPE: BIGINT}, forbiddenLog: {galera.view-ahead-of-position: SST script passed bogus GTID}}}
    app: {options: {initialCopies: 0}}
load:
  app: {rate: 20/s, duration: 500ms, workload: {valueFormat: number}}  # ends first, so that only the view is synced
faults:
  - {name: leave, kind: NodeChaos, action: kill, gracePeriod: 3s, selector: {node: db-3}, at: 1s, duration: 1s}
  - {name: crash, kind: NodeChaos, action: kill, when: {fsync: '*/ib_logfile0', count: 1, selector: {node: db-2}},
     selector: {as: event}, between: [1s, 2s], duration: 100ms}
sweep:
  faults.crash.when.count: [1, 2]
expect: {violated: [galera.view-ahead-of-position, process.runs], cells: [count=1], library: mariadbd ..11.8.9}
seeds: 1..1
seedsPerBoot: 1
captions:
  count=1: kill after the view
  count=2: kill after the position
  galera.view-ahead-of-position: a restarted node rejected its own position as a bogus GTID
