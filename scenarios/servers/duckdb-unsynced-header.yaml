squall: 2
extends: duckdb-find-bugs.yaml
name: duckdb-unsynced-header
summary: DuckDB's recovery trusts a checkpoint that was never synced
description: >
  Does DuckDB survive a kill during a checkpoint, and a later power loss? Not if the kill comes between
  the write of the new header and its fsync. The next start reads that header from the page cache, and
  removes the WAL without a sync. After the power loss, commits are missing or the database does not open.
  In the control, the kill comes one fsync earlier.
time: {limit: 2s}
system:
  groups:
    db: {host: {restart: {limit: 4}}, options: {environment: {CHECKPOINT_PAUSE: "1", CHECKPOINT_THRESHOLD: 16MB}}}
load:
  writes: {workload: {deletes: 0%}}
faultMix: false
knownDefects: []
faults:
  - {name: crash, kind: NodeChaos, action: kill, when: {fsync: store.db, count: 2}, duration: 50ms}
  - {name: outage, kind: NodeChaos, action: power-loss, unsynced: lost, at: 1300ms, duration: 50ms}
sweep:
  fsync=faults.crash.when.count: [2, 1]
expect: {violated: [no-lost-acked-write, linearizable, process.runs], cells: [fsync=2]}
seeds: 1..1
captions:
  fsync=2: kill before the header is synced
  fsync=1: kill one fsync earlier
