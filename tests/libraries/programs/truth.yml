# Written by `libraries.py --native`: the seconds from a server's restart to the next work, after an outage of 45 s.
# null means that the work had not resumed after 90 s.
aiohttp-watch: {library: python3-aiohttp, version: 3.8.4, correct: 10.1, twin: null}
axios-webhooks: {library: axios, version: 1.23.0, correct: 0.5, twin: null}
bullmq-worker: {library: bullmq, version: 6.9.14, correct: 13.2, twin: null}
cachelib-fallback: {library: python3-cachelib, version: 0.9.0, correct: 15.7, twin: null}
celery-events: {library: python3-celery, version: 5.2.6, correct: 11.3, twin: null}
go-mysql-job: {library: golang-github-go-sql-driver-mysql-dev, version: 1.5.0, correct: 4.4, twin: null}
go-redis-subscriber: {library: golang-gopkg-redis.v5-dev, version: 5.2.9, correct: 0.4, twin: null}
grpc-stream: {library: '@grpc/grpc-js', version: 1.14.7, correct: 2.4, twin: null}
ioredis-large: {library: ioredis, version: 6.2.0, correct: 2.9, twin: null}
jetstream-batches: {library: nats, version: 2.29.3, correct: 2.1, twin: null}
mongodb-poller: {library: mongodb, version: 8.0.0, correct: 1.0, twin: null}
nats-subscriber: {library: golang-github-nats-io-go-nats-dev, version: 1.22.1, correct: 0.5, twin: null}
node-redis-stream: {library: redis, version: 6.4.0, correct: 1.0, twin: null}
pg-boss-worker: {library: pg-boss, version: 12.45.0, correct: 4.7, twin: null}
pika-consumer: {library: python3-pika, version: 1.2.0, correct: 23.3, twin: null}
postgres-js-pool: {library: postgres, version: 4.4.0, correct: 19.8, twin: null}
pq-listen: {library: golang-github-lib-pq-dev, version: 1.10.7, correct: 10.4, twin: null}
psycopg2-tls: {library: python3-psycopg2, version: 2.9.5, correct: 0.7, twin: null}
redigo-lease: {library: golang-github-gomodule-redigo-dev, version: 1.8.3, correct: 8.7, twin: null}
redis-py-idle: {library: python3-redis, version: 4.3.4, correct: 0.5, twin: null}
redis-py-sentinel: {library: python3-redis, version: 4.3.4, correct: 0.6, twin: null}
redis-rb-queues: {library: ruby-redis, version: 4.8.0, correct: 2.8, twin: null}
requests-token: {library: python3-requests, version: 2.28.1, correct: 1.2, twin: null}
ruby-pg-prepared: {library: ruby-pg, version: 1.4.5, correct: 2.1, twin: null}
sidekiq-worker: {library: ruby-sidekiq, version: 6.4.1, correct: 1.1, twin: null}
sqlalchemy-outbox: {library: python3-sqlalchemy, version: 1.4.46, correct: 4.7, twin: null}
