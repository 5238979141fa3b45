squall: 2
extends: tls-only.yaml
name: haproxy-tls-lost-write
summary: While etcd is down, HAProxy answers each write with the status 200
labels: {form: lossy}
system:
  groups:
    edge:
      options:
        files:
          settings.cfg: |
            http-request return status 200 if METH_PUT { nbsrv(etcd) eq 0 }
