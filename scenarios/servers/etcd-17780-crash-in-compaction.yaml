squall: 2
extends: etcd.yaml
name: etcd-17780-crash-in-compaction
summary: etcd's revision decreases after a crash during compaction (etcd issue 17780)
description: >
  Does the revision survive a crash? Not always before etcd 3.4.32. Delete a key, and compact at
  that revision while it is the latest. Kill etcd after the batch that removes the tombstone is
  committed, but before finishedCompactRev is. On restart, store.restore ignores
  scheduledCompactRev and continues from a lower revision. Batches of 1 revision and a long commit
  interval widen the window. With large batches, both changes are in one commit.
labels: {class: defect, tier: server}
time: {limit: 5s}
client: {route: random, callers: count}
system:
  nodes: 1
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 10, ETCD_ELECTION_TIMEOUT: 50, ETCD_BACKEND_BATCH_INTERVAL: 10s}
load:
  clients:
    rate: 12/s
    workload:
      type: watch
      valueFormat: number
      recordCount: 1
      readProportion: 10%
      watch: {watchers: 1, pollProportion: 0%, compactProportion: 30%, compactAtDelete: 100%, deleteProportion: 60%,
              maxDistance: 1, pastReads: 0%, pastReadsInUpdates: 0%}
faults:
  - {name: crash, kind: NodeChaos, action: kill, every: 900ms, duration: 10ms}
checks:
  - always: {invariant: revisions}
  - always: {invariant: process.replies}
sweep:
  batch=system.options.environment.ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: [1, 500]
expect:
  violated: [revisions]
  cells: [batch=1]
  library: [etcd ..3.4.31, etcd 3.5.0..3.5.13]
seeds: 1..5
captions:
  batch=1: batches of 1 revision
  batch=500: batches of 500 revisions
