squall: 2
extends: etcd.yaml
name: etcd-18667-diverging-transaction
summary: etcd members diverge on a transaction that reads a compacted revision (etcd issue 18667)
description: >
  Do all members agree on whether a transaction failed? Not before etcd 3.7. Send a transaction that
  writes a key and reads at a compacted revision. The client's member rejects it. The others
  drop the read in removeNeedlessRangeReqs and apply the write, so data and revisions differ
  from then on. Two members without faults are enough. Without such reads, the members agree.
labels: {class: defect, tier: server}
time: {limit: 1500ms}
client: {route: random, callers: count}
system: {nodes: 2}
load:
  clients:
    rate: 40/s
    workload:
      type: watch
      valueFormat: number
      recordCount: 3
      readProportion: 40%
      watch: {watchers: 1, pollProportion: 5%, compactProportion: 15%, maxDistance: 5, pastReads: 20%, deleteProportion: 0%,
              fromFuture: 0%, progress: 0%}
faults: []
checks:
  - always: {invariant: revisions}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 90%"]
sweep:
  load.clients.workload.watch.pastReadsInUpdates: [50%, 0%]
expect:
  violated: [revisions]
  cells: [pastReadsInUpdates=50%]
  library: etcd ..3.6
seeds: 1..5
captions:
  pastReadsInUpdates=50%: reads of past revisions
  pastReadsInUpdates=0%: no reads of past revisions
