squall: 2
extends: etcd.yaml
name: etcd-18089-compacted-delete
summary: An etcd watch misses a delete at the compaction revision (etcd issue 18089)
description: >
  Does a watch that starts at the compaction revision get every event? Not before etcd 3.4.34.
  Delete a key at revision R, compact at R, and watch from R. keyIndex.compact has removed the
  tombstone, but R is still a valid start, so the watch gets neither the delete nor an error.
  One member without faults is enough. Without deletes, watches from R are complete.
labels: {class: defect, tier: server}
time: {limit: 3s}
client: {route: random, callers: count}
system: {nodes: 1}
load:
  clients:
    rate: 60/s
    workload:
      type: watch
      valueFormat: number
      recordCount: 3
      readProportion: 10%
      watch: {watchers: 4, duration: 200ms, pollProportion: 50%, allKeys: 100%, fromPast: 100%, fromFuture: 0%, progress: 0%,
              compactProportion: 8%, compactAtDelete: 100%, maxDistance: 3, pastReadsInUpdates: 0%}
faults: []
checks:
  - always: {invariant: watch}
  - always: {invariant: revisions}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 90%"]
sweep:
  load.clients.workload.watch.deleteProportion: [50%, 0%]
expect:
  violated: [watch]
  cells: [deleteProportion=50%]
  library: [etcd ..3.4.33, etcd 3.5.0..3.5.15]
seeds: 1..5
captions:
  watch: a watch missed a delete
  deleteProportion=50%: deletes
  deleteProportion=0%: no deletes
