squall: 2
name: duckdb-find-bugs
summary: DuckDB under the generic fault mix
description: >
  Which bugs does DuckDB have? A small server commits transactions on two tables, while another thread
  checkpoints. Nothing here aims at a particular bug. To search, run many seeds with
  `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 3s}
system:
  groups:
    - name: db
      model: process
      nodes: 1
      host: {restart: {limit: 20, delay: 200ms, interval: 1h}}
      options:
        protocol: none
        requires: {duckdb: duckdb-cli, python3: python3}
        command: [python3, -S, ./duckdb_server.py]
        environment: {CONSTRAINT: PRIMARY KEY, CHECKPOINT_PAUSE: "0.2", CHECKPOINT_THRESHOLD: 4KB, BLOCK_SIZE: "16384"}
        ready: {port: 7000}
        expectedExit: {after: disk-error}
        forbiddenLog: {consistent: ERR inconsistent, no-abort: terminate called, no-internal-error: ERR.*INTERNAL Error}
      faultModel:
        tolerates: [kill, power-loss, disk-error, full-disk, short-write, slow-disk, races]
        timeout: 200ms
    - name: app
      model: process
      nodes: 1
      options: {protocol: client, command: [python3, -S, ./storage_client.py]}
disk:
  varyFilesystem: [ext4, xfs, btrfs]  # DuckDB syncs no directory, as posix requires
load:
  writes: {rate: 30/s, arrivals: poisson, target: app, workload: {recordCount: 10, updateProportion: 85%, deletes: 15%}}
faultMix: {quiet: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - always: {invariant: stays-writable}
knownDefects:
  - {signature: no-abort, library: duckdb ..1.5.5, reason: see duckdb-full-disk-abort}
  - {signature: no-internal-error, library: duckdb ..1.5.1, reason: a checkpoint starts after a failed one}
  - {signature: "process.runs * Corrupt database file*", after: node.lost-power, consequences: [stays-writable], reason: see duckdb-torn-metadata}
  - {signature: "process.runs * This WAL was created for this database*", after: node.lost-power, consequences: [stays-writable], reason: see duckdb-unsynced-header}
seeds: 1..2
