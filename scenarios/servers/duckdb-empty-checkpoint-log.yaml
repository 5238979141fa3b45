squall: 2
extends: duckdb-find-bugs.yaml
name: duckdb-empty-checkpoint-log
summary: DuckDB does not open after a kill leaves its second WAL empty
description: >
  Does DuckDB survive a kill while a large transaction commits during a checkpoint? Not in 1.5.1. The
  commit creates a second WAL, and syncs the database before it writes there. Recovery fails on the empty
  file. In the control, the transaction is small, so it needs no such sync.
time: {limit: 4s}
system:
  groups:
    db:
      host: {restart: {limit: 3}}
      options:
        environment:
          BLOCK_SIZE: "262144"
          CHECKPOINT_PAUSE: "0.3"
          CHECKPOINT_THRESHOLD: 16MB
          BACKGROUND: BEGIN; INSERT INTO bulk VALUES (0); SELECT sleep_ms(301); INSERT INTO bulk FROM range($ROWS); COMMIT
load:
  writes: {rate: 2/s, arrivals: uniform, workload: {deletes: 0%}}  # no other commit may write to the second WAL
faultMix: false
knownDefects: []
faults:
  - {name: slow, kind: IOChaos, action: latency, methods: [fsync], path: store.db, delay: 1s, at: 0s, duration: 400ms}
  - {name: crash, kind: NodeChaos, action: kill, at: 400ms, duration: 50ms}
sweep:
  rows=system.groups.db.options.environment.ROWS: ["130000", "1"]
expect: {violated: [process.runs], cells: [rows=130000], library: duckdb ..1.5.1}
seeds: 1..1
captions:
  rows=130000: large transaction
  rows=1: small transaction
