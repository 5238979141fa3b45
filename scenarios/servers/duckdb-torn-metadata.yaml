squall: 2
extends: duckdb-find-bugs.yaml
name: duckdb-torn-metadata
summary: A power loss during a checkpoint makes a DuckDB database unreadable
description: >
  Does the last checkpoint survive a power loss during the next one? Not always. DuckDB adds the new
  metadata to a block that the last checkpoint uses, and overwrites that block in place. If the write is
  torn, the block's checksum is wrong, and the database does not open. In the control, none of the write
  reaches the disk.
time: {limit: 1200ms}
system:
  groups:
    db: {host: {restart: {limit: 6}}, options: {environment: {BLOCK_SIZE: "262144"}}}  # the default size
load:
  writes: {workload: {deletes: 0%}}
faultMix: false
knownDefects: []
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, unsynced: partly, when: {fsync: store.db, again: true},
     between: [400ms, 800ms], duration: 50ms}
sweep:
  faults.outage.unsynced: [partly, lost]
expect: {violated: [process.runs], cells: [unsynced=partly]}
seeds: 1..1
captions:
  unsynced=partly: torn write
  unsynced=lost: lost write
