squall: 2
name: postgres-connection-storm
summary: Reconnecting clients keep PostgreSQL overloaded after a 2 s pause
description: >
  Does PostgreSQL recover from a 2 s pause? Not if the client closes a connection at each timeout
  and reconnects at once. Every new connection starts a server process. These starts saturate the
  CPU, so requests time out again, until the load is reduced. If clients wait a random time of up to
  4 s before they reconnect, the server recovers. The CPU costs are assumptions that keep runs
  short: 4 slow connection starts stand for the many fast ones of a large pool.
labels: {class: metastable, tier: server}
time: {warmup: 3s, limit: 12s, window: 1s}  # the pool opens its connections during the warm-up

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
        cpuPerProcess: 400ms
        cpuPerRequest: 5ms

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ./postgres_pool_client.py]
        copies: 4  # the size of the connection pool
        environment: {PGHOST: db-1, TIMEOUT_S: 1, BACKOFF_S: 0}

load:
  app: {rate: 5/s, target: app, workload: {recordCount: 20, updateProportion: 20%}}

client: {timeout: 1200ms, deadline: 1200ms, retry: {maxAttempts: 1}}

faults:
  - {name: pause, kind: NodeChaos, action: pause, selector: {group: db}, at: 4s, duration: 2s}

metastability: {trigger: pause, within: 6s, for: 3s, probe: {kind: shed, to: 20%, for: 30s}}

sweep:
  system.groups.app.options.environment.BACKOFF_S: [0, 4]

accept: [busy-clients]  # the pool rejects requests while its connections are busy
expect: {verdicts: {metastable: [BACKOFF_S=0], stable: all}}
seeds: 1..3
