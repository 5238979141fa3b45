# Does MySQL keep my commits?
squall: 2
name: mysql
summary: MySQL keeps its commits in a power loss
description: >
  Does MySQL keep committed transactions when the power fails? With the default
  innodb_flush_log_at_trx_commit=1 it does, because InnoDB syncs its log before each commit returns.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 8s, cpuLimit: 3m}

system:
  groups:
    - name: db
      model: process
      nodes: 1
      options:
        protocol: none
        requires:
          mysqld: MySQL 8.4 or later from conda-forge (make servers-all)
        files:
          my.cnf: |
            [mysqld]
            datadir = /squall-node/data
            socket = /tmp/mysql.sock
            mysqlx = OFF
            performance_schema = OFF
            innodb_buffer_pool_size = 32M
            innodb_redo_log_capacity = 8M
          init.sql: |
            CREATE DATABASE app;
            CREATE TABLE app.kv (k BIGINT PRIMARY KEY, value MEDIUMTEXT, list TEXT);
            CREATE USER app;
            GRANT ALL ON app.* TO app;
        setup: [mysqld, --defaults-file=my.cnf, --initialize-insecure, --init-file=/squall-node/init.sql]
        command: [mysqld, --defaults-file=my.cnf]
        arguments: {db-1: [--innodb-flush-log-at-trx-commit=1]}
        ready: {log: ready for connections}

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/pymysql: python3-pymysql}
        command: [/usr/bin/python3, ./galera_client.py]  # it works with one server too
        environment:
          HOSTS: ${{nodes db}}

load:
  # The client also supports the workloads compare-and-set, list-append and rw-register.
  app: {rate: 20/s, target: app, workload: {recordCount: 100, updateProportion: 80%, valueFormat: text}}

client: {timeout: 2s}  # longer than the driver's timeouts

faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {node: db-1}, at: 1500ms, duration: 500ms}

checks:
  - always: {invariant: no-lost-acked-write}

seeds: 1..3
