squall: 2
extends: etcd.yaml
name: etcd-15271-watch-after-snapshot
summary: An etcd watch goes back in time when its member receives a snapshot (etcd issue 15271)
description: >
  Does a watch deliver each event once? Not before etcd 3.4.25. A member with a watch is partitioned,
  and catches up from a snapshot. Restore resumes the watch at its minRev, which notify never
  advanced, so the watch repeats its events. The other members restart, because they otherwise keep
  5,000 log entries and send no snapshot. With rare snapshots, the member catches up from the log.
labels: {class: defect, tier: server}
time: {limit: 3s}
client: {route: random, callers: count}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200, ETCD_PRE_VOTE: "true"}
load:
  clients:
    rate: 20/s
    workload:
      type: watch
      valueFormat: number
      recordCount: 3
      readProportion: 0%
      watch: {watchers: 1, node: 3, duration: 1m, allKeys: 100%, fromPast: 0%, fromFuture: 0%, progress: 0%, compactProportion: 0%}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 800ms, duration: 1300ms}
  - {name: restart, kind: NodeChaos, action: kill, mode: all, selector: {node: [n1, n2]}, at: 2s, duration: 110ms}
checks:
  - always: {invariant: watch}
  - always: {invariant: process.replies}
sweep:
  snapshots=system.options.environment.ETCD_SNAPSHOT_COUNT: [3, 100000]
expect:
  violated: [watch]
  cells: [snapshots=3]
  library: [etcd ..3.4.24, etcd 3.5.0..3.5.7]
seeds: 1..5
captions:
  watch: a watch went back to an earlier revision
  snapshots=3: frequent snapshots
  snapshots=100000: rare snapshots
