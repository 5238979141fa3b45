# The servers that a program can name: their packages, and their Compose services, which start in a volume at /data.
# Commands are lists, and all ports of a deployment differ, because native.py runs the services on one loopback interface.
redis:
  debian: [redis-server]
  services:
    db:
      command: [redis-server, --protected-mode, "no", --appendonly, "yes", --appendfsync, always]
      healthcheck: &health {test: [CMD, nc, 127.0.0.1, "6379", -e, "true"], interval: 60s, start_period: 120s, start_interval: 1s}

# The set of replicas is called "main".
sentinel:
  debian: [redis-server]
  networks: {default: {ipam: {config: [{subnet: 172.30.0.0/24}]}}}
  services:
    db:
      command: [redis-server, --protected-mode, "no", --save, "", --replica-announce-ip, 172.30.0.11]
      networks: {default: {ipv4_address: 172.30.0.11}}
      healthcheck: *health
    replica:
      command: [redis-server, --protected-mode, "no", --save, "", --replica-announce-ip, 172.30.0.12, --port, "6380",
                --replicaof, 172.30.0.11, "6379"]
      networks: {default: {ipv4_address: 172.30.0.12}}
      healthcheck: {<<: *health, test: [CMD, sh, -c, "redis-cli -p 6380 role | grep -xE 'connected|master'"]}
    sentinel:
      command:
        - sh
        - -ec
        - |
          [ -f sentinel.conf ] || printf 'sentinel %s\n' 'monitor main 172.30.0.11 6379 1' 'down-after-milliseconds main 5000' >sentinel.conf
          exec redis-server sentinel.conf --sentinel
      depends_on: {replica: {condition: service_healthy}}
      healthcheck: {<<: *health, test: [CMD, nc, 127.0.0.1, "26379", -e, "true"]}

# postgres://postgres@db/postgres
postgres:
  debian: [postgresql, openssl]
  services:
    db: &postgres
      user: nobody
      stop_signal: SIGINT
      expose: [5432]
      environment: {TLS: "off"}
      command:
        - sh
        - -ec
        - |
          PATH=$$PATH:$$(echo /usr/lib/postgresql/*/bin)
          if [ ! -d rows ]; then
              TZ=UTC initdb -U postgres --no-locale -E UTF8 -A trust --no-sync rows
              echo 'host all all all trust' >>rows/pg_hba.conf
              openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -keyout rows/server.key -out rows/server.crt
              sync
          fi
          exec postgres -D rows -h '*' -k '' -c ssl=$$TLS
      healthcheck: {<<: *health, test: [CMD, sh, -c, "/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1 -U postgres"]}

postgres-tls:
  debian: [postgresql, openssl]
  services:
    db: {<<: *postgres, environment: {TLS: "on"}}

# Any user can log in. The database is called "app".
mariadb:
  debian: [mariadb-server-core]
  services:
    db:
      user: nobody
      expose: [3306]
      command:
        - sh
        - -ec
        - |
          mkdir -p app
          exec mariadbd --no-defaults --datadir=/data --socket=/tmp/socket --skip-grant-tables --skip-name-resolve \
              --innodb-log-file-size=8M --innodb-buffer-pool-size=16M
      healthcheck: {<<: *health, test: [CMD, nc, 127.0.0.1, "3306", -e, "true"]}

nats:
  debian: [nats-server]
  services:
    db:
      command: [nats-server, --jetstream, --store_dir, /data]
      healthcheck: {<<: *health, test: [CMD, nc, 127.0.0.1, "4222", -e, "true"]}

# amqp://guest:guest@db
rabbitmq:
  debian: [rabbitmq-server]
  services:
    db:
      expose: [5672]
      environment:
        RABBITMQ_NODENAME: rabbit@localhost
        RABBITMQ_MNESIA_BASE: /data/queues
        RABBITMQ_LOG_BASE: /tmp
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 1 -rabbit loopback_users []
      command: [/usr/lib/rabbitmq/bin/rabbitmq-server]
      healthcheck: {<<: *health, test: [CMD, nc, 127.0.0.1, "5672", -e, "true"]}

mongodb:
  conda: [mongodb=8]
  services:
    db:
      command: [mongod, --dbpath, /data, --bind_ip_all, --quiet, --wiredTigerCacheSizeGB, "0.25",
                --setParameter, diagnosticDataCollectionEnabled=false]
      healthcheck: {<<: *health, test: [CMD, nc, 127.0.0.1, "27017", -e, "true"]}
