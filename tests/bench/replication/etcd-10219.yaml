# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/etcd.yaml
name: etcd-10219
description: A follower saves its commit index before the snapshot that it has received, and cannot start after a kill in between.
time: {limit: 3s}
client: {route: random, callers: count}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200, ETCD_PRE_VOTE: "true", ETCD_SNAPSHOT_COUNT: 3}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 300ms, duration: 1300ms}
  - {name: restart, kind: NodeChaos, action: kill, mode: all, selector: {node: [n1, n2]}, at: 1500ms, duration: 110ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, when: {probe: snapshot.started, furtherIo: 2}, duration: 100ms}
thresholds: {success: ["rate > 5%"]}
seeds: 1..3
