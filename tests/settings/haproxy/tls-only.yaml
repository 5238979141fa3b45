squall: 2
extends: ../nginx/base.yml
name: haproxy-tls-only
summary: HAProxy accepts only TLS, and reaches etcd with TLS
labels: {form: healthy}
system:
  groups:
    edge:
      options:
        requires: {haproxy: haproxy}
        command: [sh, -c, cat node.crt node.key >node.pem && cat *.cfg >all && exec haproxy -n 100 -f all]
        files:
          common.cfg: |
            listen etcd
              mode http
              bind :8443 ssl crt node.pem
              timeout connect 100ms
              timeout client 30s
              timeout server 30s
              option redispatch 1
              default-server ssl verify none check no-check-ssl inter 300ms fall 1 rise 1
              server db-1 db-1:2379
              server db-2 db-2:2379
              server db-3 db-3:2379
          settings.cfg: ""
