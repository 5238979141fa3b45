# After a stall, each attempt of a service waits so long for a PostgreSQL connection that it times out during its
# query. The service makes 4 attempts per request, which keeps the pool busy with queries whose results it discards.
# Source: the example web-stack.
squall: 2
name: web-retries
time: {warmup: 1s, limit: 40s}

system:
  groups:
    - name: proxy
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: http
        port: 8080
        requires: {nginx: nginx}
        files:
          nginx.conf: |
            daemon off;
            pid nginx.pid;
            events { worker_connections 1000; }
            http {
              access_log off;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
              uwsgi_temp_path temp; scgi_temp_path temp;
              server {
                listen 8080;
                location / { proxy_pass http://api-1:8080; }
              }
            }
        command: [nginx, -e, stderr, -p, ., -c, nginx.conf]
        ready: {port: 8080}

    - name: api
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: none
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ../../scenarios/servers/retrying_service.py]
        environment:
          PGHOST: db-1
          POOL_SIZE: 4
          QUERY_S: 0.1
          TIMEOUT_S: 1
          ATTEMPTS: 4
          RETRY_BUDGET: none
          QUEUE_LIMIT: none
        ready: {port: 8080}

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
        command: [postgres, -h, 0.0.0.0, -k, "", --shared_buffers=16MB]
        ready: {log: ready to accept connections}

load:
  users:
    target: proxy
    rate: 24/s
    arrivals: poisson
    requests: [{path: /}]

# The users do not retry.
client: {timeout: 5s, deadline: none, retry: {maxAttempts: 1}}

faultMix: true
