squall: 2
extends: duckdb-find-bugs.yaml
name: duckdb-reused-block
summary: A bulk insert overwrites blocks that DuckDB's last checkpoint still needs
description: >
  Does DuckDB survive a kill while a checkpoint and a bulk insert overlap? Not in 1.5 (pull request
  25106). The checkpoint frees the blocks of the previous one before it writes its header, and the insert
  overwrites them. In the control, the insert is small enough to stay in memory.
time: {limit: 2s}
system:
  groups:
    db:
      host: {restart: {limit: 3}}
      options:
        environment:
          CHECKPOINT_PAUSE: "0.3"
          CHECKPOINT_THRESHOLD: 16MB
          BACKGROUND: BEGIN; INSERT INTO bulk VALUES (0); SELECT sleep_ms(700); INSERT INTO bulk SELECT hash(range) FROM range($ROWS)
load:
  writes: {workload: {deletes: 0%}}
faultMix: false
knownDefects: []
faults:
  - {name: slow, kind: IOChaos, action: latency, methods: [fsync], path: store.db, delay: 1s, at: 500ms, duration: 300ms}
  - {name: crash, kind: NodeChaos, action: kill, at: 800ms, duration: 50ms}
sweep:
  rows=system.groups.db.options.environment.ROWS: ["700000", "1"]
expect: {violated: [process.runs, no-abort], cells: [rows=700000], library: duckdb ..1.5.5}
seeds: 1..1
captions:
  rows=700000: bulk insert
  rows=1: small insert
  no-abort: DuckDB aborted its process
