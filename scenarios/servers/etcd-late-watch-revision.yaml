squall: 2
extends: etcd.yaml
name: etcd-late-watch-revision
summary: A new etcd watch reports a revision that is later than its first event
description: >
  Does a watch deliver only events after the revision in its first response? Not in etcd 3.5.30. It
  registers the watch, and only then reads the revision for the response. If its thread pauses in
  between, other requests advance the revision. One member is enough. In the control, no thread pauses.
labels: {class: defect, tier: server}
time: {limit: 1s}
client: {route: random, callers: count}
system:
  nodes: 1
  options: {cpus: 4, connections: 20}
load:
  clients:
    rate: 200/s
    arrivals: poisson
    workload:
      type: watch
      valueFormat: number
      recordCount: 1
      watch: {watchers: 4, duration: 10ms, pollProportion: 50%, fromPast: 0%, fromFuture: 0%, progress: 0%, compactProportion: 0%,
              pastReadsInUpdates: 0%}
faults: []
checks:
  - always: {invariant: watch}
thresholds:
  success: ["rate > 5%"]
accept: [busy-connections: main]
sweep:
  fault=faults:
    - [{name: stalls, kind: StressChaos, action: stall, percent: 1%, maxDelay: 20ms, at: 0s, duration: 1s}]
    - []
expect:
  violated: [watch]
  cells: [fault=stalls]
  library: [etcd 3.4.38..3.4.45, etcd 3.5.22..3.5.33, etcd 3.6.2..3.6.14, etcd 3.7.0..3.7.1]
seeds: 1..100  # about 3% of them pause at the right place
