# Does my Patroni cluster fail over?
squall: 2
name: patroni
summary: PostgreSQL under Patroni and etcd fails over when the primary loses power
description: >
  How long are commits unavailable when the primary of a Patroni cluster loses power? Patroni
  promotes a standby once the leader key in etcd has expired, 30 s after its last renewal by default.
  This file is the recipe that the other Patroni scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 45s}

system:
  groups:
    - name: db
      model: process
      nodes: 2  # any number
      options:
        protocol: none
        requires: {patroni: patroni, postgres: postgresql, curl: curl}
        environment:
          REPLICATION: async  # `sync` turns on Patroni's synchronous_mode
          PGDATA: data
          PGHOST: /tmp
          PGUSER: postgres
        files:
          patroni.yml: |
            scope: main
            name: ${{name}}
            etcd3: {hosts: [${{nodes etcd "{name}:2379"}}]}
            restapi: {listen: '0.0.0.0:8008', connect_address: '${{name}}:8008'}
            watchdog: {mode: 'off'}
            postgresql:
              listen: 0.0.0.0:5432
              connect_address: ${{name}}:5432
              data_dir: /squall-node/data
              pgpass: /tmp/pgpass
              authentication: {superuser: {username: postgres}, replication: {username: postgres}}
              parameters:
                unix_socket_directories: /tmp
                shared_buffers: 16MB
                recovery_init_sync_method: syncfs
            bootstrap:
              dcs:
                ttl: 30
                loop_wait: 10
                retry_timeout: 10
                synchronous_mode: SYNCHRONOUS_MODE
                postgresql: {use_pg_rewind: true}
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
            mv data/postgresql.conf data/postgresql.base.conf
            touch data/standby.signal
        # Patroni generates postgresql.conf but never syncs it, so a power loss can damage that file.
        command:
          - sh
          - -ec
          - |
            echo "include 'postgresql.base.conf'" >data/postgresql.conf
            [ "$REPLICATION" = sync ] && mode=true || mode=false
            sed "s/SYNCHRONOUS_MODE/$mode/" patroni.yml >/tmp/patroni.yml
            PATH=$(dirname "$(realpath "$(command -v postgres)")"):$PATH  # bypasses Debian's slow wrapper scripts
            exec patroni /tmp/patroni.yml
        ready:  # each standby streams, and the primary has a standby in the chosen mode
          command: |
            sleep 4
            PATH=$(dirname "$(realpath "$(command -v postgres)")"):$PATH
            psql -At -c 'SELECT status FROM pg_stat_wal_receiver' -c 'SELECT sync_state FROM pg_stat_replication' |
              grep -x -e streaming -e "$REPLICATION"
        roles: {leader: ready to accept connections, follower: ready to accept read-only}
        commands:
          switchover: |
            curl -fsS localhost:8008/switchover -d '{"leader": "${{name}}"}'
          checkpoint: psql -c CHECKPOINT
          vacuum: psql -c 'VACUUM kv'
      faultModel:  # for `faultMix: true`
        failover: true
        mayLoseWrites: true  # for an availability estimate: replication is asynchronous
        timeout: 10s  # loop_wait
        actions: [{signal: switchover, role: leader, every: 6}, {signal: checkpoint, every: 2}, {signal: vacuum, role: leader, every: 2}]

    - name: etcd
      model: process
      nodes: 1  # use 3 if your faults also hit etcd
      options:
        protocol: none
        requires: {etcd: etcd-server}
        command: [etcd]
        environment:
          ETCD_NAME: ${{name}}
          ETCD_DATA_DIR: data
          ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
          ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
          ETCD_ADVERTISE_CLIENT_URLS: http://${{name}}:2379
          ETCD_INITIAL_ADVERTISE_PEER_URLS: http://${{name}}:2380
          ETCD_INITIAL_CLUSTER: ${{nodes "{name}=http://{name}:2380"}}
        ready: {log: ready to serve client requests}

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        readsReplicasOf: db  # at the end, the client reads each member
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ./postgres_client.py]
        copies: 1
        environment:
          PGHOST: ${{nodes db}}
          READS: primary

load:
  app:
    executor: constant-arrival-rate
    rate: 2/s
    target: app
    workload: {recordCount: 1000, requestDistribution: uniform, updateProportion: 100%, valueFormat: text}

client: {timeout: 1s, deadline: 1s}

faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {role: leader}, at: 5s, duration: forever}

checks:
  - always: {invariant: no-lost-acked-write}

thresholds:
  outage: ["avg < 40s", "max < 40s"]  # the failover time

seeds: 1..5
seedsPerBoot: 20  # saves CPU time; set 1 for independent runs
