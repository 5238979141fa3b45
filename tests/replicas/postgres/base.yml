# n1 is the primary. Its asynchronous standby n2 is down while checkpoints recycle the write-ahead log (WAL).
squall: 2
name: postgres-base
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 2
  options:
    protocol: postgres
    requires: {postgres: postgresql}
    environment: {PGDATA: data, PGHOST: /tmp, PGUSER: postgres}
    setup:
      - sh
      - -ec
      - |
        initdb --username=postgres --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1 --no-sync
        printf 'host %s all all trust\n' all replication >>data/pg_hba.conf
        printf '%s\n' "listen_addresses = '0.0.0.0'" "unix_socket_directories = '/tmp'" 'shared_buffers = 16MB' \
          'recovery_init_sync_method = syncfs' 'wal_keep_size = 64MB' 'wal_retrieve_retry_interval = 1s' >>data/postgresql.conf
        touch data/standby.signal
    command:
      - sh
      - -ec
      - |
        primary='host=${{others}} target_session_attrs=primary tcp_user_timeout=300'
        # After a failover, n1 returns as a standby.
        if [ ${{index}} = 1 ]; then
          if psql "$primary" -c '' 2>/dev/null; then touch data/standby.signal; else rm -f data/standby.signal; fi
        fi
        exec postgres --primary_conninfo="$primary" "$@"
      - sh
    ready: {log: ready to accept connections|started streaming WAL}
    readyAfterRestart: {port: 5432}
    commands:
      recycle: for i in 1 2 3; do psql -c 'SELECT pg_switch_wal()' -c CHECKPOINT; done
  faultModel: {timeout: 1s, tolerates: [kill]}
load:
  writes: {rate: 15/s, workload: {recordCount: 40, requestDistribution: uniform, updateProportion: 90%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 1s, duration: 1500ms}
  - {name: recycle, kind: AppChaos, signal: recycle, selector: {node: n1}, at: 1500ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1
