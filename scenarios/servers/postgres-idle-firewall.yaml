squall: 2
name: postgres-idle-firewall
summary: A connection pool hangs after a firewall drops its idle connections
description: >
  Does a connection pool work after 5 minutes without requests? Not behind a firewall that silently
  drops connections after 4 idle minutes. libpq enables TCP keepalive, but Linux sends the first
  probe only after 2 hours. Each query then waits for retransmissions, although the server is healthy
  and new connections work. With `keepalives_idle=60`, the probes keep the connections open.
  pg_auto_failover issue 1028 has the same cause, with abandoned sessions on the server as its symptom.
labels: {class: availability, tier: server}
time: {warmup: 0s, limit: 5m20s}

system:
  groups:
    - name: db
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {postgres: postgresql}
        environment: {PGDATA: data}
        setup:
          - sh
          - -ec
          - |
            initdb --username=postgres --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1 --no-sync
            echo 'host all all all trust' >>data/pg_hba.conf
            echo 'CREATE TABLE kv (key bigint PRIMARY KEY, value bigint)' | postgres --single postgres
        command: [postgres, -h, 0.0.0.0, -k, /tmp, --shared_buffers=16MB]
        ready: {log: ready to accept connections}

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ./postgres_pool_client.py]
        copies: 2  # the size of the connection pool
        # Like libpq itself, the pool has no query timeout. The keepalive time is Linux's default.
        environment: {PGHOST: db-1, TIMEOUT_S: 86400, BACKOFF_S: 0, KEEPALIVES_IDLE_S: 7200}

load:
  evening: {rate: 5/s, target: app, duration: 5s, workload: {recordCount: 20}}
  morning: {rate: 5/s, target: app, startTime: 5m5s, workload: {recordCount: 20}}

faults:
  - {name: firewall, kind: NetworkChaos, action: idle-drop, idleTimeout: 4m, ports: 5432,
     selector: {group: db}, at: 0s, duration: forever}

checks:
  - always:
      name: pool-reaches-server
      selector: {group: db}
      at: 5m15s
      command: >
        psql -h /tmp -U postgres -Atc "SELECT count(*) FROM pg_stat_activity
        WHERE client_addr IS NOT NULL AND query_start > now() - interval '1 minute'" | grep -qvx 0
  - always: {name: new-connections-work, selector: {group: app}, at: 5m15s, command: psql -U postgres -c 'SELECT 1'}

thresholds:
  "success{cell:KEEPALIVES_IDLE_S=60}": ["rate == 100%"]

sweep:
  system.groups.app.options.environment.KEEPALIVES_IDLE_S: [7200, 60]

accept: [busy-clients]  # the pool rejects requests while its connections hang
expect: {violated: [pool-reaches-server], cells: [KEEPALIVES_IDLE_S=7200]}
seeds: 1..3
captions:
  KEEPALIVES_IDLE_S=7200: default keepalive of 2 h
  KEEPALIVES_IDLE_S=60: keepalives_idle=60
  pool-reaches-server: the queries of the pool no longer reached the server
