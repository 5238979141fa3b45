squall: 2
extends: etcd.yaml
name: etcd-20221-future-watch
summary: An etcd watch on a future revision gets a progress notification from before its start (etcd issue 20221)
description: >
  Can a client resume a watch at its last progress notification? Not before etcd 3.4.38. Watch from
  a future revision, as a client does when it moves to a member that is behind. The periodic
  notification has the member's current revision, so a client that resumes there gets events from
  before its start. One member without faults is enough. Watches from the present are correct.
labels: {class: defect, tier: server}
time: {limit: 2s}
client: {route: random, callers: count}
system:
  nodes: 1
  options:
    environment: {ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: 100ms}
load:
  clients:
    rate: 40/s
    workload:
      type: watch
      valueFormat: number
      recordCount: 3
      watch: {watchers: 2, duration: 600ms, pollProportion: 50%, fromPast: 0%, maxDistance: 8, progress: 0%, compactProportion: 0%}
faults: []
checks:
  - always: {invariant: watch}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 90%"]
sweep:
  load.clients.workload.watch.fromFuture: [100%, 0%]
expect:
  violated: [watch]
  cells: [fromFuture=100%]
  library: [etcd ..3.4.37, etcd 3.5.0..3.5.21, etcd 3.6.0..3.6.1]
seeds: 1..5
captions:
  watch: a watch got a progress notification from before its start
  fromFuture=100%: watches from a future revision
  fromFuture=0%: watches from the present
