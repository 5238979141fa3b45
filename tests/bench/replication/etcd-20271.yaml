# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/etcd.yaml
name: etcd-20271
description: >
  A defragmentation can rename its copy of the old database over a snapshot that the member has just received.
  Here n3 is partitioned and defragments on a slow disk. The other members restart, so that n3 must catch up
  from a snapshot. After its next restart, n3 finds a database that is older than its log, and cannot start.
time: {limit: 6s}
client: {route: random, callers: count}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200, ETCD_PRE_VOTE: "true", ETCD_SNAPSHOT_COUNT: 3}
load:
  clients: {rate: 20/s, workload: {type: register, recordCount: 3, readProportion: 10%}}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 800ms, duration: 1300ms}
  - {name: slow-disk, kind: IOChaos, action: latency, selector: {node: n3}, path: "*db.tmp*", methods: [fsync], delay: 500ms, at: 1800ms, duration: 2s}
  - {name: defragment, kind: AppChaos, signal: defragment, selector: {node: n3}, at: 1900ms}
  - {name: restart, kind: NodeChaos, action: kill, mode: all, selector: {node: [n1, n2]}, at: 2s, duration: 110ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, at: 5s, duration: 100ms}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
