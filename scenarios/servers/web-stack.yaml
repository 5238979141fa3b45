# Do my proxy, service and database recover from a database stall?
squall: 2
name: web-stack
summary: A service's retries keep PostgreSQL overloaded after a 5 s stall
description: >
  Do nginx, a service that retries and PostgreSQL recover from a 5 s stall of the database? Not at
  24 requests per second, although they can serve 40. The service makes 4 attempts per request.
  Each attempt waits so long for a connection that it times out during its query. Fewer attempts,
  a retry budget or a bounded queue each end the storm. The bottleneck is a pool of 4 connections
  with queries of 100 ms, so the result does not depend on CPU speed.
labels: {class: metastable, tier: server}
time: {warmup: 1s, limit: 20s, window: 1s}

system:
  groups:
    - name: proxy
      model: process
      nodes: 1
      options:
        protocol: http  # squall sends the load to this group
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
      options:
        protocol: none
        requires: {/usr/lib/python3/dist-packages/psycopg2: python3-psycopg2}
        command: [/usr/bin/python3, ./retrying_service.py]  # your service, in any language
        environment:
          PGHOST: db-1
          POOL_SIZE: 4
          QUERY_S: 0.1
          TIMEOUT_S: 1
          ATTEMPTS: 4         # at 24 requests per second, it recovers with 2
          RETRY_BUDGET: none  # it recovers with 0.1
          QUEUE_LIMIT: none   # it recovers with 20
        ready: {port: 8080}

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
        command: [postgres, -h, 0.0.0.0, -k, "", --shared_buffers=16MB]
        ready: {log: ready to accept connections}

load:
  users:
    target: proxy
    rate: 24/s
    arrivals: poisson
    requests: [{path: /}]  # each can have a weight, a method, headers and a body

# The users do not retry.
client: {timeout: 5s, deadline: none, retry: {maxAttempts: 1}}

faults:
  - {name: stall, kind: NodeChaos, action: pause, selector: {group: db}, at: 3s, duration: 5s}

# Goodput must return within 10 s. If it does not, the load is reduced to 10% for 10 s.
metastability: {trigger: stall, within: 10s, probe: {kind: shed, to: 10%, for: 10s}}

expect: {verdicts: {metastable: all}}  # remove this line to require recovery
seeds: 1..3
