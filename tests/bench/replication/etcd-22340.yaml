# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/etcd.yaml
name: etcd-22340
description: >
  A member does not sync the directory of a snapshot that it has received, but records that snapshot in its log.
  Here n3 is partitioned, and the other members restart, so that it needs a snapshot. It loses power after the log's sync.
  On btrfs, the snapshot's name is then lost, and n3 cannot start.
time: {limit: 4s}
client: {route: random, callers: count}
disk: {default: {filesystem: btrfs}}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200, ETCD_PRE_VOTE: "true", ETCD_SNAPSHOT_COUNT: 3}
    probes: {recorded: raft applied incoming snapshot}
load:
  clients: {rate: 30/s, workload: {type: register, recordCount: 3, readProportion: 10%}}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 200ms, duration: 1100ms}
  - {name: restart, kind: NodeChaos, action: kill, mode: all, selector: {node: [n1, n2]}, at: 1200ms, duration: 110ms}
  - {name: blackout, kind: NodeChaos, action: power-loss, unsynced: lost, selector: {node: n3}, when: {probe: recorded}, duration: 100ms}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
