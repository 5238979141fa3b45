squall: 2
extends: etcd.yaml
name: etcd-log-repair
summary: etcd keeps its writes while it rotates its log and repairs torn records
description: >
  Does etcd keep acknowledged writes when power losses tear the end of its write-ahead log, and
  when the log is rotated? Yes. `squall run --coverage` shows that etcd-find-bugs enters neither
  wal.Repair nor wal.(*WAL).cut. Here, the power fails during the fsync of records that span several
  sectors. Large values then fill a segment of the log, which has a fixed size of 64 MB.
labels: {class: storage, tier: server}
time: {limit: 7s}
client: {route: random, callers: count}
system:
  nodes: 1
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 10, ETCD_ELECTION_TIMEOUT: 50}
    probes:
      log.rotated: segmented wal file|created a new WAL segment
      log.repairing: repairing
load:
  clients: {rate: 30/s, duration: 3s, workload: {type: register, recordCount: 3, readProportion: 20%, valueSize: 24KiB}}
  bulk: {rate: 25/s, startTime: 3s, duration: 3s, workload: {type: register, recordCount: 3, readProportion: 0%, valueSize: 1MiB}}
faults:
  - {name: tear, kind: NodeChaos, action: power-loss, unsynced: partly, duration: 10ms, between: [0s, 3s],
     when: {fsync: "*.wal", again: true, ignoreFor: 150ms}}
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 6200ms, duration: 10ms}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.replies}
  - sometimes: {probe: log.rotated}
  - sometimes: {probe: log.repairing}
seeds: 1..4
# tests/scenarios/servers.sh adds: --set time.limit=1s --set load.clients.duration=1s --set load.bulk=null --set faults[1].at=900ms --set checks[4]=null --set checks[3]=null
