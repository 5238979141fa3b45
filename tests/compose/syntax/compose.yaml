# The short syntaxes, YAML's features and the defaults.
version: "3.9"
name: My.Shop
x-base: &base
  image: shop:1
  restart: always
  x-note: dropped
x-limit: &limit 100
x-limit-again: &limit 200
services:
  web:
    <<: *base
    restart: on-failure
    entrypoint: ""
    command: serve --title "a b" 'c  "d"' e\ f "" "g\"h" "i\nj" k\tl $$(date +%s) `id \-u`
    ports: [80, "8080:81", "127.0.0.1::82/UDP", "[::1]:9000-9001:83-84", "7000-7005:85", {target: 86, published: 96}, 80]
    expose: [3000, "3001/udp"]
    volumes:
      - /cache/
      - data:/data:ro,nocopy
      - ./conf/../site:/etc/site/:z,rshared,cached
      - ~/notes:/notes
      - {type: bind, source: logs, target: /logs, read_only: "yes", bind: {create_host_path: false}}
      - {type: tmpfs, target: /scratch, tmpfs: {size: 1m, mode: 01777}}
    tmpfs: /run:size=1m
    devices: [/dev/fuse, "/dev/sda:/dev/xvda:r"]
    dns: 10.0.0.2
    links: ["db:database"]
    depends_on: [cache]
    extra_hosts: ["b:10.0.0.2", "a=[::1],10.0.0.1", "c:fe80::1"]
    ulimits: {nproc: *limit, nofile: {soft: 10, hard: 20}}
    configs: [site, {source: inline, target: /inline, mode: 0440}]
    secrets: [key, {source: key, target: other, mode: "400"}]
    healthcheck: {test: curl -f localhost || exit 1, interval: 90s, retries: 3}
    labels: [a=b=c, bare]
    sysctls: [net.core.somaxconn=1024]
    networks: {front: {aliases: [www, www]}, default: }
    environment:
      VERSION: 1.10
      WHOLE: 2.0
      LARGE: 1234567.0
      HEX: 0x10
      OCTAL: 010
      NOT_OCTAL: 09
      GROUPED: 1_000
      FLAG: True
      WORD: yes
      ADDRESS: 10.0.0.1
      TAGGED: !!str 1.10
      QUOTED: "null"
      EMPTY: ""
      UNSET:
  db:
    build: ./db
    command: run 2>/dev/null && ignored
    extra_hosts: {a: 10.0.0.1, b: [10.0.0.2, 10.0.0.3]}
    networks: [front]
    pull_policy: if_not_present
  cache:
    build: {args: [A=1, UNSET]}
    network_mode: service:db
    volumes_from: ["db:ro"]
    scale: 2
    deploy: {resources: {limits: {cpus: 0.50, memory: 64M}}}
networks:
  front: {external: {name: outside}}
  unused:
volumes:
  data:
  unused:
configs:
  site: {file: site.conf}
  inline: {content: "price: $$5"}
secrets:
  key: {environment: KEY}
