squall: 2
extends: postgres.yaml
name: postgres-empty-lock-file
summary: PostgreSQL does not start after a crash leaves postmaster.pid empty
description: >
  Does PostgreSQL start after a crash during its own startup? Not always. CreateLockFile creates
  postmaster.pid first, and writes it afterwards. A crash between the two steps leaves an empty file.
  Every later start fails with 'lock file "postmaster.pid" is empty' until an operator deletes it.
  PostgreSQL cannot tell that file from the one of a server that is just starting. In the control,
  the crash comes one disk operation later, and the server starts.
labels: {class: durability, tier: server}
time: {limit: 1500ms}
load:
  app: {workload: {recordCount: 20, requestDistribution: ycsb, valueFormat: number}}
faults:
  - {name: restart, kind: NodeChaos, action: kill, gracePeriod: 200ms, selector: {node: db-2}, at: 200ms, duration: 300ms}
  - {name: crash, kind: NodeChaos, action: kill, when: {io: "*postmaster.pid", count: 1, selector: {node: db-2}},
     selector: {as: event}, between: [450ms, 1s], duration: 100ms}
sweep:
  faults.crash.when.count: [1, 2]
expect: {violated: [process.runs], cells: [count=1]}
seeds: 1..3
captions:
  count=1: crash before the write
  count=2: crash after the write
