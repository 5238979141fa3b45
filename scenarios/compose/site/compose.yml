# A proxy in front of two web servers, and a Redis that holds a queue of orders.
name: site
services:
  proxy:
    image: site-nginx
    ports: ["8080:80"]
    configs: [{source: proxy, target: /etc/site.conf}]
    depends_on: [web1, web2]
    restart: always
  web1: &web
    image: site-nginx
    configs: [{source: web, target: /etc/site.conf}]
    restart: always
  web2: *web
  queue:
    image: site-redis
    command: --appendonly yes --appendfsync ${FSYNC:-everysec}
    volumes: [orders:/data]
    restart: always
volumes:
  orders:
configs:
  proxy:
    content: |
      upstream web { server web1; server web2; }
      server { listen 80; location / { proxy_pass http://web; } }
  web:
    content: |
      server { listen 80; default_type text/html; return 200 "<title>Shop</title>"; }
