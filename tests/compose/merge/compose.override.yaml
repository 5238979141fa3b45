services:
  app:
    image: app:2
    command: c
    entrypoint: null
    user: !reset null
    environment: {B: two, C: null, E: 5}
    ports: ["81:81", "82:81"]
    expose: !reset []
    cap_add: [KILL, CHOWN]
    volumes: ["./c:/b", "./d:/d"]
    depends_on: [db]
    healthcheck: {test: b}
    logging: {driver: syslog}
    ulimits: {nofile: 5}
    networks: [back, default]
    extra_hosts: {a: 10.0.0.2}
  db:
    ports: !override ["6432:5432"]
    labels: !override [c=d]
  debug: !reset null
networks:
  back:
    ipam: {config: [{subnet: 10.1.0.0/16, gateway: 10.1.0.1}]}
---
services:
  db:
    hostname: second-document
    environment: {GONE: !reset null}
