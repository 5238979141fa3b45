# A pool closes a connection at each timeout, and reconnects immediately. PostgreSQL starts a process for each
# connection. These starts saturate its CPU, so requests time out again. The CPU costs are assumptions.
# Source: the example postgres-connection-storm.
squall: 2
name: postgres-reconnects
time: {warmup: 3s, limit: 40s}

system:
  groups:
    - name: db
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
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
        cpuPerProcess: 400ms
        cpuPerRequest: 5ms

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ../../scenarios/servers/postgres_pool_client.py]
        copies: 4  # the size of the connection pool
        environment: {PGHOST: db-1, TIMEOUT_S: 1, BACKOFF_S: 0}

load:
  app: {rate: 5/s, target: app, workload: {recordCount: 20, updateProportion: 20%}}

client: {timeout: 1200ms, deadline: 1200ms, retry: {maxAttempts: 1}}

accept: [busy-clients]  # the pool rejects requests while its connections are busy

faultMix: true
