squall: 2
name: kvrocks-find-bugs
summary: Kvrocks with one replica under the generic fault mix
description: >
  Which bugs does Apache Kvrocks have? Each seed draws crashes, partitions and disk errors, while
  the primary flushes its memtables and the replica takes full synchronizations. The other Kvrocks
  scenarios extend this one. To search, run many seeds with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 5s, cpuLimit: 5m}  # after a crash, Kvrocks runs addr2line for many CPU seconds

system:
  groups:
    - name: primary
      model: process
      nodes: 1
      host: &host {restart: {limit: 80, interval: 1h}}
      options:
        requires: &requires {kvrocks: kvrocks, redis-cli: redis-tools}
        files: &files
          kvrocks.conf: |
            bind 0.0.0.0
            port 6379
            dir data
            log-dir stdout
            workers 1
            use-rsid-psync yes
            rocksdb.write_options.sync yes
        command: [kvrocks, -c, kvrocks.conf]
        ready: {port: 6379}
        expectedExit: &exit {after: disk-error, status: 1}
        probes: {kvrocks.default-port: 'Listening on: .*:6666'}
        commands:
          flush: redis-cli -e flushmemtable
          rewrite: redis-cli -e config rewrite
      faultModel:
        tolerates: &faults [kill, power-loss, partition, disk-error, full-disk, short-write, races]
        timeout: 300ms
        actions: [{signal: rewrite}]

    - name: replica
      model: process
      nodes: 1
      host: *host
      options:
        protocol: none
        requires: *requires
        files: *files
        command: [kvrocks, -c, kvrocks.conf, --slaveof, primary-1 6379]
        ready: {port: 6379}
        expectedExit: *exit
        probes: {snapshot.started: Succeeded fetching full data files info, snapshot.installed: fullsync was finish, kvrocks.no-database: Failed to reopen database}
        commandTimeout: 80s
        commands:  # A write of its own forces a full synchronization.
          resync: printf 'slaveof no one\nset stray 1\nslaveof primary-1 6379\n' | redis-cli
      faultModel: {tolerates: *faults, timeout: 300ms}

disk: {varyFilesystem: [ext4, xfs, btrfs, posix]}

load:
  writes: {rate: 30/s, target: primary, workload: {recordCount: 100, updateProportion: 85%, deletes: 15%}}

faultMix: {quiet: 1s}
faults:
  - {name: flush, kind: AppChaos, signal: flush, selector: {group: primary}, every: 700ms, between: [0s, 4s]}
  - {name: resync, kind: AppChaos, signal: resync, selector: {group: replica}, every: 1200ms, between: [0s, 4s]}
accept: [failed-command: flush, failed-command: resync, failed-command: replica-converges]

checks:
  - always: {invariant: no-lost-acked-write}
  - always:
      name: replica-converges
      selector: {group: replica}
      command: |
        keys="stray $(seq -f k%g 0 99)"
        for wait in 1 2 9 12 20 30; do  # a replica retries after 10 s
          [ "$(redis-cli mget $keys)" = "$(redis-cli -h primary-1 mget $keys)" ] && exit
          sleep $wait
        done
        redis-cli -h primary-1 info replication
        exit 1

knownDefects:
  - {signature: 'process.runs * Failed to open the database*Corruption: *', after: node.lost-power, reason: see kvrocks-unsynced-checkpoint}
  - {signature: 'process.runs *SIGSEGV*', after: kvrocks.no-database, reason: see kvrocks-failed-restore}
  - {signature: 'process.runs *nothing listens on port*', after: kvrocks.default-port, consequences: [replica-converges], reason: see kvrocks-empty-config}

seeds: 1..2
