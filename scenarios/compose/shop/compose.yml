# A Redis primary with a replica, and a job that loads the initial data.
name: shop
services:
  db:
    image: shop-redis
    command: --appendonly ${AOF:-no} --appendfsync always
    volumes: [data:/data]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 1s}
    restart: always
  replica:
    image: shop-redis
    command: --replicaof db 6379
    depends_on: {db: {condition: service_healthy}}
    restart: always
  stock:
    image: shop-redis
    entrypoint: [redis-cli, -h, db, set, stock, "100"]
    depends_on: {db: {condition: service_healthy}}
volumes:
  data:
