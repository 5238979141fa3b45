# The merge rules, with compose.override.yaml.
services:
  app:
    image: app:1
    command: [a, b]
    entrypoint: [init]
    user: root
    hostname: kept
    environment: [A=1, B=2, C=3, D=4]
    ports: ["80:80", "81:81"]
    expose: [1, 2]
    cap_add: [CHOWN]
    volumes: ["./a:/a", "./b:/b:ro"]
    depends_on: {db: {condition: service_healthy, restart: true}}
    healthcheck: {test: [CMD, a], retries: 2}
    logging: {driver: local, options: {a: b}}
    ulimits: {nofile: {soft: 1, hard: 2}}
    networks: {back: {aliases: [one]}}
    extra_hosts: ["a:10.0.0.1"]
  db:
    image: db:1
    ports: ["5432:5432"]
    labels: {a: b}
    environment: {GONE: 1, KEPT: 1}
  debug:
    image: debug:1
networks:
  back:
    ipam: {config: [{subnet: 10.1.0.0/16}]}
