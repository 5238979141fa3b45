squall: 2
extends: mongodb.yaml
name: mongodb-short-journal
summary: MongoDB cannot start after two kills during its recovery
description: >
  Does MongoDB start after every series of kills? No. WiredTiger gives a new journal file its name
  before it writes the file's first record. After a kill between those steps, the next recovery
  truncates the file to its header, which WiredTiger cannot read. If that recovery is killed too,
  every later start fails and asks for --repair. In the control, the first record is written.
labels: {class: defect, tier: server}
time: {limit: 4s}
system:
  groups:
    db: {nodes: 1}
load:
  writes: {rate: 2/s, workload: {valueFormat: number}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 100ms}
  # A start writes the file's header, allocates its space, renames it, and writes its first record.
  - {name: in-creation, kind: NodeChaos, action: kill, when: {io: '*/journal/*', calls: [write, rename], count: 3},
     between: [1050ms, 2s], duration: 100ms}
  - {name: in-recovery, kind: NodeChaos, action: kill, when: {io: '*/WiredTigerLog.*2', calls: truncate},
     between: [1050ms, 2s], duration: 100ms}
sweep:
  faults.in-creation.when.count: [3, 4]
expect: {violated: [mongodb.fatal, process.runs], cells: [count=3], library: mongod ..8.3.7}
seeds: 1..1
captions:
  count=3: kill before the first record
  count=4: kill after the first record
  mongodb.fatal: MongoDB logged a fatal error
