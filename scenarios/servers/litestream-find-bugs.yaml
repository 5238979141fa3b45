squall: 2
name: litestream-find-bugs
summary: Litestream under the generic fault mix
description: >
  Which bugs does Litestream have? It replicates the database of an SQLite application to a directory.
  Each restored copy must be consistent, and the last one must equal the source. Nothing here aims at a
  particular bug. To search, run many seeds with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - name: db
      model: process
      nodes: 1
      host: {restart: {limit: 80, interval: 1h}}
      options:
        protocol: none
        requires: {litestream: litestream, python3: python3, sqlite3: sqlite3}
        command: [sh, -c, 'sh supervise.sh & exec python3 -S "$0"', ./litestream_app.py]
        environment: {AUTOCHECKPOINT: "1000", CHECKPOINT_PAGES: "50", SNAPSHOT: 1h, RETENTION: 2s}
        ready: {port: 7000}
        expectedExit: {after: disk-error}
        files:
          supervise.sh: while :; do litestream replicate -config litestream.yml & echo $! >/tmp/pid; wait; sleep 0.2; done
          litestream.yml: |
            logging: {level: warn}
            levels: [{interval: 500ms}, {interval: 1s}]
            snapshot: {interval: $SNAPSHOT, retention: $RETENTION}
            l0-retention: $RETENTION
            l0-retention-check-interval: 500ms
            dbs:
              - {path: app.db, monitor-interval: 200ms, min-checkpoint-page-count: $CHECKPOINT_PAGES,
                 replica: {path: replica, sync-interval: 200ms}}
        commands:
          kill: kill -KILL $(cat /tmp/pid) || true
          stop: kill -TERM $(cat /tmp/pid) || true
          checkpoint: sqlite3 app.db 'PRAGMA wal_checkpoint' || true
          truncate: sqlite3 app.db 'PRAGMA wal_checkpoint(TRUNCATE)' || true
        forbiddenLog: {no-panic: "^panic: "}
      faultModel:
        tolerates: [kill, power-loss, full-disk, short-write, slow-disk, races]
        timeout: 200ms
        actions: [{signal: kill}, {signal: stop}, {signal: checkpoint}, {signal: truncate}]
        # A snapshot repairs the replica, so it can hide a bug.
        options: {environment.AUTOCHECKPOINT: [0, 100, 1000], environment.SNAPSHOT: [1s, 1h, 24h]}
    - name: app
      model: process
      nodes: 1
      options: {protocol: client, command: [python3, -S, ./storage_client.py]}
disk:
  varyFilesystem: [ext4, xfs, btrfs]
load:
  writes: {rate: 30/s, arrivals: poisson, target: app, workload: {recordCount: 100, updateProportion: 95%}}
faultMix: {quiet: 500ms}
checks:
  - always: {name: restores, command: python3 -S ./litestream_app.py check}
seeds: 1..1
