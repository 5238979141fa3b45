squall: 2
extends: tls-only.yaml
name: nginx-tls-lost-write
summary: While etcd is down, nginx answers each write with a page that has the status 200
labels: {form: lossy}
system:
  groups:
    edge:
      options:
        files:
          settings.conf: |
            error_page 502 504 = @sorry;
            location @sorry { if ($request_method = PUT) { return 200; } return 503; }
