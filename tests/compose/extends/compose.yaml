# Services that extend others, in this file and in another directory.
services:
  one:
    extends: {file: base/common.yaml, service: server}
    environment: {ID: 1}
    volumes: ["./one:/own"]
  two:
    extends: one
    environment: {ID: 2}
    ports: !override ["2:80"]
    healthcheck: !reset null
