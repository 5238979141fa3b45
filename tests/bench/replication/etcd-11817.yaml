# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/etcd.yaml
name: etcd-11817
description: >
  A member deadlocks if it installs a snapshot while it compacts its history. Here n3 has a slow disk, and is
  partitioned during a compaction. The other members restart, so that n3 must catch up from a snapshot.
  The restore holds the store's lock and waits for the compaction, which needs that lock. n3 never applies another write.
time: {limit: 6s}
client: {route: random, callers: count}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200, ETCD_PRE_VOTE: "true", ETCD_SNAPSHOT_COUNT: 3,
                  ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: 1}
    commands:
      compact: env -i etcdctl compact 40
load:
  clients: {rate: 40/s, workload: {type: register, recordCount: 3, readProportion: 10%}}
faults:
  - {name: slow-disk, kind: IOChaos, action: latency, selector: {node: n3}, path: "*snap/db", methods: [fsync], delay: 40ms, at: 1900ms, duration: 3s}
  - {name: compact, kind: AppChaos, signal: compact, selector: {node: n1}, at: 2s}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 2200ms, duration: 1s}
  - {name: restart, kind: NodeChaos, action: kill, mode: all, selector: {node: [n1, n2]}, at: 3100ms, duration: 110ms}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
