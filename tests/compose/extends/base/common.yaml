services:
  root:
    image: server:${TAG:-1}
    env_file: common.env
    healthcheck: {test: [CMD, ping]}
  server:
    extends: root
    build: .
    ports: ["1:80"]
    volumes: ["./conf:/conf", "./base:/own"]
    environment: [ID=0, MODE=cluster]
