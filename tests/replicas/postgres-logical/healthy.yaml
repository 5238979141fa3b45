# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
name: postgres-logical-healthy
summary: A logical subscriber catches up from its slot after a crash
labels: {form: healthy}
time: {warmup: 0s, limit: 8s}
system:
  groups:
    - name: db
      model: process
      nodes: 2  # db-1 publishes, and db-2 subscribes
      options:
        protocol: none
        requires: {postgres: postgresql}
        environment: {PGDATA: data, PGHOST: /tmp, PGUSER: postgres, PUBLICATION: FOR TABLE kv}
        setup:
          - sh
          - -ec
          - |
            initdb --username=postgres --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1 --no-sync
            echo 'host all all all trust' >>data/pg_hba.conf
            pg_ctl start -o '-k /tmp --listen_addresses='
            psql -c 'CREATE TABLE kv (key bigint PRIMARY KEY, value bigint)'
            pg_ctl stop
        command: [postgres, -k, /tmp, -h, 0.0.0.0, --wal_level=logical, --shared_buffers=16MB, --recovery_init_sync_method=syncfs]
        ready:
          log: ready to accept connections
          command: |
            has() { psql -h $1 -Atc "SELECT 1 FROM $2" | grep -q 1; }
            if [ ${{index}} = 1 ]; then
              has db-1 pg_publication || psql -c "CREATE PUBLICATION shop $PUBLICATION"
            elif ! has db-2 pg_subscription; then
              has db-1 pg_publication && psql -c "CREATE SUBSCRIPTION shop CONNECTION 'host=db-1' PUBLICATION shop"
            fi
    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ./client.py]
        copies: 2
        readsReplicasOf: db
load:
  writes: {rate: 20/s, target: app, workload: {recordCount: 60, requestDistribution: uniform, updateProportion: 80%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: db-2}, at: 3s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..1
