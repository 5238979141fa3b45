squall: 2
extends: base.yml
name: nginx-tls-only
summary: nginx accepts only TLS, and reaches etcd with TLS
labels: {form: healthy}
system:
  groups:
    edge:
      options:
        requires: {nginx: nginx}
        command: [nginx, -e, stderr, -p, ., -c, nginx.conf]
        files:
          nginx.conf: |
            daemon off;
            pid nginx.pid;
            events {}
            http {
              access_log off;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
              uwsgi_temp_path temp; scgi_temp_path temp;
              upstream etcd {
                server db-1:2379 max_fails=0; server db-2:2379 max_fails=0; server db-3:2379 max_fails=0;
                keepalive 4;
              }
              server {
                listen 8443 ssl;
                ssl_protocols TLSv1.2 TLSv1.3;
                ssl_certificate node.crt;
                ssl_certificate_key node.key;
                proxy_connect_timeout 100ms;
                proxy_http_version 1.1;
                proxy_set_header Connection "";
                location / { proxy_pass https://etcd; }
                include settings.conf;
              }
            }
          settings.conf: ""
