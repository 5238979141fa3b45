squall: 2
extends: zookeeper.yaml
name: zookeeper-4409-log-gap
summary: After a slow fsync, a ZooKeeper 3.8.0 follower loses committed writes (ZOOKEEPER-4409)
description: >
  Does a follower keep committed writes after one slow fsync? No. The fsync outlasts syncLimit, so
  the leader closes the connection. SendAckRequestProcessor.flush then throws a
  NullPointerException, which ends the thread that writes the log. The transactions in its queue
  are never logged. The follower has applied them in memory, so it rejoins without fetching them.
  After a restart, it logs "First digest mismatch" and serves data without them. The control's
  fsync ends within syncLimit.
labels: {class: defect, tier: server}
time: {limit: 4s}
load:
  writes: {workload: {recordCount: 10000, updateProportion: 100%, valueFormat: number}}
faults:
  - {name: slow-fsync, kind: IOChaos, action: latency, selector: {node: zk-1}, methods: [fsync], delay: 1500ms,
     at: 200ms, duration: 100ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: zk-1}, at: 2500ms, duration: 200ms}
sweep:
  system.groups.app.options.environment.HOSTS: ["zk-1:2181"]  # the client uses only this follower
  faults.slow-fsync.delay: [1500ms, 500ms]
expect:
  violated: [no-lost-acked-write]
  cells: [delay=1500ms]
  library: zookeeper.jar ..3.9.2
thresholds:
  success: ["rate > 5%"]
seeds: 1..3
seedsPerBoot: 1
captions:
  delay=1500ms: fsync longer than syncLimit
  delay=500ms: fsync within syncLimit
