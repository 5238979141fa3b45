squall: 2
extends: http-service.yaml
name: nginx-dead-upstream
summary: nginx keeps the old address of an upstream server that has restarted
description: >
  Does nginx follow an upstream server that returns with a new address, as a Kubernetes pod does? Not
  if `proxy_pass` has a literal name. nginx then resolves the name once at startup, and all requests
  time out from the restart on. With a `resolver` and the name in a variable, nginx resolves the name
  again when its TTL expires, and the service recovers.
labels: {class: availability, tier: server}
time: {limit: 8s}

dns: {ttl: 2s}

system:
  groups:
    lb:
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
              server {
                listen 8080;
                proxy_connect_timeout 200ms;
                include upstream.conf;
              }
            }
          static.conf: |
            location / { proxy_pass http://web-1:8080; }
          resolver.conf: |
            resolver 127.0.0.11;  # the address in /etc/resolv.conf
            set $backend web-1;
            location / { proxy_pass http://$backend:8080; }
        environment: {UPSTREAM: static}
        command: [sh, -c, ln -sf $UPSTREAM.conf upstream.conf && exec nginx -e stderr -p . -c nginx.conf]
        ready: {port: 8080}
    app: {options: {environment: {URL: "http://lb-1:8080"}}}

load:
  writes: {workload: {valueFormat: number}}

faults:
  - {name: reschedule, kind: NodeChaos, action: restart, selector: {node: web-1}, newAddress: true, at: 2s}

checks:
  - eventually: {name: recovers, predicate: goodput >= 0.5 * baseline, within: 5s}

sweep:
  upstream=system.groups.lb.options.environment.UPSTREAM: [static, resolver]
expect: {violated: [recovers], cells: [upstream=static]}
seeds: 1..3
