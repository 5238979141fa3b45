# Does PostgreSQL keep my commits?
squall: 2
name: postgres
summary: PostgreSQL with a standby keeps its commits through a power loss
description: >
  Does PostgreSQL keep acknowledged commits when the primary loses power? With the default
  settings it does, because it syncs its write-ahead log (WAL) before it acknowledges a commit.
  This file is the recipe that the other PostgreSQL scenarios extend.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 4s}

system:
  groups:
    - name: db
      model: process
      nodes: 2  # db-1 starts as the primary, and all others as its standbys
      options:
        protocol: none
        requires: {postgres: postgresql}
        # Each lowercase name is a PostgreSQL setting. Add your own, or sweep one:
        #   sweep: {system.groups.db.options.environment.synchronous_commit: ["on", "off"]}
        environment:
          synchronous_commit: "on"
          synchronous_standby_names: ""  # such as ANY 1 (*)
          default_transaction_isolation: serializable
          listen_addresses: 0.0.0.0
          unix_socket_directories: /tmp
          shared_buffers: 16MB
          recovery_init_sync_method: syncfs
          deadlock_timeout: 20ms
          wal_keep_size: 64MB
          wal_receiver_timeout: 2s
          wal_retrieve_retry_interval: 100ms
          PGDATA: data
          PGHOST: /tmp
          PGUSER: postgres
        # Runs once. Every node starts from a copy of the result, so standbys need no base backup.
        setup:
          - sh
          - -ec
          - |
            initdb --username=postgres --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1 --no-sync
            printf 'host %s all all trust\n' all replication >>data/pg_hba.conf
            pg_ctl start -o '-k /tmp --listen_addresses='
            psql -c 'CREATE TABLE kv (key bigint PRIMARY KEY, value text, list text[])'
            pg_ctl stop
            echo "include '/tmp/settings.conf'" >>data/postgresql.conf
            touch data/standby.signal
        # A standby streams from whichever node is the primary, so it follows a failover.
        # An old primary that restarts after a failover stays down.
        command:
          - sh
          - -ec
          - |
            # Debian's wrappers of the tools start Perl, which costs more than a query.
            [ -e /tmp/bin ] || { server=$(readlink -f "$(command -v postgres)") && ln -s "${server%/*}" /tmp/bin; }
            # Without keepalives, a wait for a reply lasts 2 hours if the peer has lost power.
            export primary_conninfo="application_name=${{name}} tcp_user_timeout=300 keepalives_idle=1 \
              target_session_attrs=primary host=${{others}}"
            # Each standby needs a WAL sender, and a second one while it reconnects.
            [ ${{size}} -le 5 ] || export max_wal_senders="${max_wal_senders:-$((2 * ${{size}}))}"
            env | sed -n "s/^\([a-z][^=]*\)=\(.*\)/\1 = '\2'/p" >/tmp/settings.conf
            # A node with a new disk copies the primary, if that is already running.
            if [ "$CLONE" ] && [ ! -e started ] && [ ! -e clone ]; then
              rm -rf clone.tmp
              if /tmp/bin/pg_basebackup -v -d "$primary_conninfo" -D clone.tmp --checkpoint=fast --no-sync --no-manifest; then
                touch clone.tmp/standby.signal && sync && mv clone.tmp clone
              fi
              touch started && sync
            fi
            [ ! -e clone ] || PGDATA=clone
            if [ -e $PGDATA/standby.signal ]; then
              [ ${{index}} != 1 ] || rm $PGDATA/standby.signal
            elif /tmp/bin/psql "$primary_conninfo" -c '' 2>/dev/null; then
              echo 'fenced: another node has become the primary'
              exec sleep infinity
            fi
            if [ "$REMOVE_EMPTY_LOCK" ] && [ -e $PGDATA/postmaster.pid ] && ! grep -q [0-9] $PGDATA/postmaster.pid; then
              rm -v $PGDATA/postmaster.pid  # it is empty or has only zero bytes: see postgres-empty-lock-file
            fi
            exec postgres
        ready: {log: ready to accept connections|started streaming WAL}
        probes: {postgres.crash-recovery: automatic recovery in progress, postgres.promoted: selected new timeline}
        roles: {leader: ready to accept connections, follower: ready to accept read-only}
        commands:
          promote: pg_ctl promote
          checkpoint: PATH=/tmp/bin:$PATH psql -c CHECKPOINT
          vacuum: PATH=/tmp/bin:$PATH psql -c 'VACUUM kv'
          rewrite: PATH=/tmp/bin:$PATH psql -c 'VACUUM FULL kv'
          stop-waiting: psql -c "ALTER SYSTEM SET synchronous_standby_names = ''" && pg_ctl reload
        stopSignal: SIGINT  # fast shutdown
      faultModel:  # what `faultMix: true` may do; a promotion needs fencing, so it is not listed
        tolerates: [kill, power-loss, pause, partition, delay, loss, duplicate, slow-disk, slow-cpu, load, races, new-address, empty-disk]
        failover: false
        timeout: 300ms
        options:
          environment.max_wal_size: [2MB, 1GB]
          environment.wal_compression: ["off", pglz]
          environment.wal_sync_method: [fdatasync, fsync, open_datasync]
          environment.commit_delay: [0, 2000]
          environment.commit_siblings: 0
          environment.hot_standby_feedback: ["off", "on"]
          environment.wal_level: [replica, logical]
          environment.wal_recycle: ["on", "off"]
        actions: [{signal: checkpoint, every: 3}, {signal: vacuum, role: leader, every: 4}, {signal: rewrite, role: leader}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        readsReplicasOf: db  # at the end, the client reads each member
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ./postgres_client.py]
        copies: 2
        environment:
          PGHOST: ${{nodes db}}
          READS: primary  # `both` sends every second read-only transaction to a standby

load:
  # The client also supports the workloads compare-and-set, list-append and rw-register.
  # With many keys, later writes do not overwrite a lost one before it is read back.
  app: {rate: 40/s, target: app, workload: {recordCount: 100000, requestDistribution: uniform, updateProportion: 80%, valueFormat: text}}

faults:
  # For a failover, set `duration: forever` and `time.limit: 7s`, remove `copies`, and add these two
  # faults. The first one makes the standby lag. Without it, the standby has every commit in time.
  #   {name: lag, kind: NetworkChaos, action: partition, selector: {node: db-2}, at: 1800ms, duration: 300ms}
  #   {name: promote, kind: AppChaos, signal: promote, selector: {node: db-2}, at: 2200ms}
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {role: leader}, at: 2s, duration: 200ms}

checks:
  - always: {invariant: no-lost-acked-write}

thresholds:
  success: ["rate > 50%"]

seeds: 1..5
