squall: 2
name: nginx-port-exhaustion
summary: nginx runs out of ports without upstream keep-alive
description: >
  Can a proxy run out of ports while it has only one connection open? Yes. Without `keepalive`, nginx
  closes each upstream connection, whose port then stays in TIME_WAIT for 60 s. `connect` soon fails
  with EADDRNOTAVAIL. The node has 200 ephemeral ports here, and Linux's 28,232 last for 470 requests
  per second. Upstream keep-alive is the fix. `tcp_tw_reuse` also helps, but `tcp_fin_timeout` does not.
labels: {class: availability, tier: server, recommended: "yes"}
time: {warmup: 0s, limit: 5s}

system:
  groups:
    - name: web
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {nginx: nginx}
        files:
          nginx.conf: |
            daemon off;
            pid nginx.pid;
            events {}
            http {
              access_log off;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
              uwsgi_temp_path temp; scgi_temp_path temp;
              server { listen 8080; return 200 ok; }
            }
        command: [nginx, -e, stderr, -p, ., -c, nginx.conf]
        ready: {port: 8080}

    - name: proxy
      model: process
      nodes: 1
      options:
        protocol: http
        port: 8080
        requires: {nginx: nginx}
        sysctls: {net.ipv4.ip_local_port_range: 40000 40199}
        files:
          nginx.conf: |
            daemon off;
            pid nginx.pid;
            events {}
            http {
              access_log off;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
              uwsgi_temp_path temp; scgi_temp_path temp;
              upstream web { server web-1:8080; include pool.conf; }
              server {
                listen 8080;
                location / {
                  proxy_pass http://web;
                  proxy_http_version 1.1;
                  proxy_set_header Connection "";
                }
              }
            }
          new.conf: "# a new connection for each request"
          keepalive.conf: keepalive 8;
        forbiddenLog: {has-ports: Cannot assign requested address}
        environment: {POOL: new}
        command: [sh, -c, ln -sf $POOL.conf pool.conf && exec nginx -e stderr -p . -c nginx.conf]
        ready: {port: 8080}

load:
  pages: {rate: 100/s, target: proxy}

thresholds:
  success: ["rate > 99%"]

sweep:
  connection=system.groups.proxy.options.environment.POOL: [new, keepalive]
expect: {violated: [has-ports, success], cells: [connection=new]}
seeds: 1..2
captions:
  has-ports: nginx ran out of ports
