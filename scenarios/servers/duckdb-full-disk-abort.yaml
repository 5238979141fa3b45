squall: 2
extends: duckdb-find-bugs.yaml
name: duckdb-full-disk-abort
summary: DuckDB aborts its process when a commit that replaces a key meets a full disk
description: >
  Does a commit fail cleanly on a full disk? Not in DuckDB 1.5, if it deletes and inserts one primary key.
  DuckDB puts the old row back into the index before it removes the new one. The duplicate key raises an
  exception that ends the application. In the control, the table has no primary key.
time: {limit: 2s}
system:
  groups:
    db: {options: {environment: {CHECKPOINT_PAUSE: "0", CHECKPOINT_THRESHOLD: 16MB}}}
load:
  writes: {workload: {deletes: 0%}}
faultMix: false
knownDefects: []
faults:
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], at: 700ms, duration: 200ms}
sweep:
  constraint=system.groups.db.options.environment.CONSTRAINT: [PRIMARY KEY, NOT NULL]
expect: {violated: [no-abort], cells: [constraint=PRIMARY KEY], library: duckdb ..1.5.5}
seeds: 1..1
captions:
  no-abort: DuckDB aborted its process
