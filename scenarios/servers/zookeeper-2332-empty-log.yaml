squall: 2
extends: zookeeper.yaml
name: zookeeper-2332-empty-log
summary: ZooKeeper 3.8.0 cannot start after a crash leaves an empty log file (ZOOKEEPER-2332)
description: >
  Does a ZooKeeper server start after every crash? No. It creates each transaction log file first,
  and writes the header afterwards. A crash between the two steps leaves an empty file. At the next
  start, FileHeader.deserialize throws an EOFException, and the server exits with "Unable to load
  database on disk" until an operator deletes the file. Here, a restart makes zk-1 begin a new log
  file. In the control, the crash comes one disk operation later, and the server starts.
labels: {class: defect, tier: server}
time: {limit: 1500ms}
load:
  writes: {workload: {valueFormat: number}}
faults:
  - {name: restart, kind: NodeChaos, action: kill, selector: {node: zk-1}, at: 200ms, duration: 100ms}
  - {name: crash, kind: NodeChaos, action: kill, when: {io: "*/log.*", count: 1, selector: {node: zk-1}},
     selector: {as: event}, between: [300ms, 1s], duration: 200ms}
sweep:
  faults.crash.when.count: [1, 2]
expect:
  violated: [process.runs]
  cells: [count=1]
  library: zookeeper.jar ..3.9.2
seeds: 1..3
seedsPerBoot: 1
captions:
  count=1: crash before the header
  count=2: crash after the header
