squall: 2
extends: etcd.yaml
name: etcd-15220-early-progress
summary: A requested etcd progress notification overtakes the watch's events (etcd issue 15220)
description: >
  Does a progress notification mean that all earlier events were delivered? Not before etcd 3.4.25.
  Watch from a past revision and request progress. recvLoop responds immediately with the store's
  revision, but syncWatchers sends the past events up to 100 ms later. A client that resumes at
  the notified revision loses them. One member without faults is enough. The control gets only
  periodic notifications, which wait for the events.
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
      watch: {watchers: 2, duration: 400ms, pollProportion: 60%, fromPast: 100%, fromFuture: 0%, compactProportion: 0%}
faults: []
checks:
  - always: {invariant: watch}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 90%"]
sweep:
  load.clients.workload.watch.progress: [100%, 0%]
expect:
  violated: [watch]
  cells: [progress=100%]
  library: [etcd ..3.4.24, etcd 3.5.0..3.5.7]
seeds: 1..5
captions:
  watch: a progress notification arrived before earlier events
  progress=100%: requested notifications
  progress=0%: periodic notifications
