# Does MariaDB with Galera keep my commits?
squall: 2
name: galera
summary: MariaDB with Galera keeps its commits when a node loses power
description: >
  Does a Galera cluster keep acknowledged commits when one node loses power? Yes, because every node
  has received a transaction before it commits. The node catches up after its restart. This file is
  the recipe that the other Galera scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 8s, cpuLimit: 3m}

system:
  groups:
    - name: db
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {mariadbd: mariadb-server, wsrep_sst_rsync: mariadb-server, mariadb: mariadb-client, rsync: rsync, ss: iproute2}
        # Each lowercase name is a MariaDB setting. Add your own, or sweep one:
        #   sweep: {system.groups.db.options.environment.wsrep_sync_wait: [0, 1]}
        environment:
          innodb_flush_log_at_trx_commit: 1
          wsrep_sync_wait: 1  # with the default of 0, reads can be stale
          wsrep_slave_threads: 1
          wsrep_cluster_address: gcomm://${{nodes}}
          wsrep_node_address: ${{address}}
          wsrep_provider_options: gcache.size=4M;evs.suspect_timeout=PT1S;evs.keepalive_period=PT0.3S
          binlog_format: ROW
          innodb_autoinc_lock_mode: 2
          innodb_buffer_pool_size: 16M
          innodb_log_file_size: 4M
          datadir: /squall-node/data
          socket: /tmp/mysql.sock
          VALUE_TYPE: MEDIUMTEXT  # of the column that holds the values
        files:
          configure.sh: |
            base=$(dirname "$(realpath "$(command -v mariadbd)")")/..
            {
              echo '[mariadbd]'
              echo "basedir=$base"
              echo "wsrep_provider=$base/lib/galera/libgalera_smm.so"
              env | grep '^[a-z]'
            } >/tmp/my.cnf
        # Runs once. Every node starts from a copy of the result.
        setup:
          - sh
          - -ec
          - |
            . ./configure.sh
            mariadb-install-db --defaults-file=/tmp/my.cnf --basedir="$base" --skip-test-db
            mariadbd --defaults-file=/tmp/my.cnf --bootstrap <<END
            FLUSH PRIVILEGES;
            CREATE DATABASE app;
            CREATE TABLE app.kv (k BIGINT PRIMARY KEY, value $VALUE_TYPE, list TEXT);
            CREATE USER app;
            GRANT ALL ON *.* TO app;
            END
        # db-1 creates the cluster, and the others copy its data with rsync. After a shutdown of all
        # nodes, the last one creates the cluster again. Other restarts act like Debian's galera_recovery.
        command:
          - sh
          - -ec
          - |
            . ./configure.sh
            server='mariadbd --defaults-file=/tmp/my.cnf --wsrep-on'
            if [ ! -e data/grastate.dat ]; then
              [ ${{index}} = 1 ] && [ ! -e booted ] && start=--wsrep-new-cluster
              touch booted && sync booted .
            elif grep -q 'safe_to_bootstrap: 1' data/grastate.dat; then
              start=--wsrep-new-cluster
            else
              $server --wsrep-recover 2>/tmp/recovery.log || { cat /tmp/recovery.log; exit 1; }
              start=$(sed -n 's/.*Recovered position: /--wsrep-start-position=/p' /tmp/recovery.log)
            fi
            exec $server $start
        # A node does not sync the data that it has copied. See galera-unsynced-snapshot.
        ready: {log: Synchronized with group, command: sync}
        probes:
          galera.state-snapshot: "Running: 'wsrep_sst_rsync --role 'joiner'"
          galera.incremental-transfer: Receiving IST
          galera.damaged-file: 'Could not find a valid tablespace file|Failing assertion: tail.trx_no <= last_trx_no'
          galera.non-primary: Received NON-PRIMARY
          galera.needs-bootstrap: failed to reach primary view
        forbiddenLog: {galera.inconsistent: Inconsistency detected}
        commands:
          rebuild: mariadb --no-defaults -S /tmp/mysql.sock -u app -e 'ALTER TABLE app.kv FORCE'
          # A backup takes this lock, so the node leaves flow control and catches up afterwards.
          backup-lock: mariadb --no-defaults -S /tmp/mysql.sock -u app -e 'FLUSH TABLES WITH READ LOCK; DO SLEEP(0.3)'
      faultModel:  # what `faultMix: true` may do
        timeout: 1s
        options: {environment.wsrep_slave_threads: [1, 4]}
        actions: [{signal: rebuild}, {signal: backup-lock}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        readsReplicasOf: db  # at the end, the client reads each member
        requires: {/usr/lib/python3/dist-packages/pymysql: python3-pymysql}
        command: [/usr/bin/python3, ./galera_client.py]
        initialCopies: 12  # enough for the rate and the driver's timeout; seeds share their start
        environment:
          HOSTS: ${{nodes db}}

load:
  # The client also supports the workloads compare-and-set, list-append and rw-register.
  app: {rate: 20/s, target: app, workload: {recordCount: 100, updateProportion: 60%, valueFormat: text}}

client: {timeout: 2s}  # longer than the driver's timeouts

faults:
  # Try `kind: NetworkChaos, action: partition`.
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {node: db-2}, at: 1s, duration: 2s}

checks:
  - always: {invariant: no-lost-acked-write}

thresholds:
  success: ["rate > 30%"]

seeds: 1..3
seedsPerBoot: 20  # saves CPU time; set 1 for independent runs
