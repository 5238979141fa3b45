# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/zookeeper.yaml
name: zookeeper-2354
description: >
  A follower stores the leader's snapshot before it stores the leader's epoch. Here the leader is killed, and returns
  as a follower in the next epoch. It is killed again just after it has written the snapshot.
  It then cannot start, because its data is newer than its epoch.
time: {limit: 6s}
system:
  groups:
    zk: {options: {environment: {JAVA_TOOL_OPTIONS: -Dzookeeper.forceSnapshotSync=true}}}
load:
  writes: {rate: 10/s}
faults:
  - {name: failover, kind: NodeChaos, action: kill, selector: {node: zk-3}, at: 500ms, duration: 2500ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: zk-3}, duration: 200ms, between: [3s, 5s],
     when: {io: "*snapshot.2*", calls: [rename], selector: {node: zk-3}}}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
seedsPerBoot: 1
