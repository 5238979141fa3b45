# A program is one source file in Python, JavaScript, Ruby or Go, which uses its library with the default options.
#  * It gets its role as its argument. The role `app` serves HTTP on port 8000, and `GET /` should use the server.
#  * BROKEN=1 turns it into its twin, which behaves the same until a fault.
#  * The caller of `hop` prints "work done", unbuffered and at least every 30 s, for the work that the twin loses.
# After a change, `libraries.py --native NAME` measures the right verdicts.
#
#   debian, npm, conda  Its packages. Those of npm have the form NAME@VERSION.
#   library             The package whose version is recorded
#   server              An entry of ../servers.yml, or of a servers.yml in this directory. Without one, a role is the server.
#   roles               Its services. The default is [app, worker].
#   hop                 The hop that the twin breaks. Its callee is killed and partitioned.
#   defect              What the twin does wrong
#   parsed              false for TLS, and for protocols that squall does not parse
#   probe               The path that native runs request to cause work. The default is /.
#   interpreter         The command for another language, such as [perl]. Add its package too.

go-redis-subscriber.go:
  debian: [golang-gopkg-redis.v5-dev]
  library: golang-gopkg-redis.v5-dev
  server: redis
  hop: worker -> db
  defect: it reconnects and pings, but does not subscribe again

pq-listen.go:
  debian: [golang-github-lib-pq-dev]
  library: golang-github-lib-pq-dev
  server: postgres
  hop: worker -> db
  defect: its new listener lacks LISTEN

nats-subscriber.go:
  debian: [golang-github-nats-io-go-nats-dev]
  library: golang-github-nats-io-go-nats-dev
  server: nats
  hop: worker -> db
  parsed: false
  defect: the subscriber gives up after 2 attempts to reconnect

go-mysql-job.go:
  debian: [golang-github-go-sql-driver-mysql-dev]
  library: golang-github-go-sql-driver-mysql-dev
  server: mariadb
  roles: [app]
  hop: app -> db
  defect: the job keeps its dead connection

celery-events.py:
  debian: [python3-celery, python3-redis, python3-waitress]
  library: python3-celery
  server: redis
  roles: [app, worker, monitor]
  hop: monitor -> db
  defect: the thread that receives events dies

redis-py-sentinel.py:
  debian: [python3-redis, python3-waitress]
  library: python3-redis
  server: sentinel
  hop: worker -> db
  defect: the job asks Sentinel only once, and then writes to a replica

redis-py-idle.py:
  debian: [python3-redis, python3-waitress]
  library: python3-redis
  server: redis
  hop: worker -> db
  probe: /announce
  defect: it resets the subscriber, which forgets its channel

psycopg2-tls.py:
  debian: [python3-psycopg2, python3-waitress]
  library: python3-psycopg2
  server: postgres-tls
  hop: worker -> db
  parsed: false
  defect: the job leaks a broken connection, which exhausts its pool

requests-token.py:
  debian: [python3-requests, python3-waitress]
  library: python3-requests
  roles: [collector, app]
  hop: app -> collector
  defect: it keeps a stale token, and gets 401

pika-consumer.py:
  debian: [python3-pika, python3-waitress]
  library: python3-pika
  server: rabbitmq
  hop: worker -> db
  parsed: false
  defect: it reconnects and sends heartbeats, but does not consume again

bullmq-worker.js:
  npm: [bullmq@6.9.14, ioredis@6.2.0]
  library: bullmq
  server: redis
  hop: worker -> db
  defect: an error pauses the worker, and nothing resumes it

postgres-js-pool.js:
  npm: [postgres@4.4.0]
  library: postgres
  server: postgres
  roles: [app]
  hop: app -> db
  defect: the job is not scheduled again after an error

ioredis-large.js:
  npm: [ioredis@6.2.0]
  library: ioredis
  server: redis
  roles: [app]
  hop: app -> db
  defect: it stops reconnecting, so clients get 503

mongodb-poller.js:
  npm: [mongodb@8.0.0]
  library: mongodb
  server: mongodb
  hop: worker -> db
  parsed: false
  defect: the worker stops polling after an error

grpc-stream.js:
  npm: ["@grpc/grpc-js@1.14.7"]
  library: "@grpc/grpc-js"
  roles: [prices, app]
  hop: app -> prices
  parsed: false
  defect: it does not open the stream again

sidekiq-worker.rb:
  debian: [ruby-sidekiq]
  library: ruby-sidekiq
  server: redis
  hop: worker -> db
  defect: its error handler quiets the process

redis-rb-queues.rb:
  debian: [ruby-redis]
  library: ruby-redis
  server: redis
  hop: worker -> db
  defect: one of six consumers dies

pg-boss-worker.js:
  npm: [pg-boss@12.45.0]
  library: pg-boss
  server: postgres
  hop: worker -> db
  defect: an error removes the job handler, while maintenance goes on

node-redis-stream.js:
  npm: [redis@6.4.0]
  library: redis
  server: redis
  hop: worker -> db
  defect: it keeps reading its pending entries, and takes no new ones

axios-webhooks.js:
  npm: [axios@1.23.0, async-sema@3.1.1]
  library: axios
  roles: [partner, app]
  hop: app -> partner
  defect: each failed delivery leaks a slot of the semaphore

jetstream-batches.js:
  npm: [nats@2.29.3]
  library: nats
  server: nats
  hop: worker -> db
  parsed: false
  defect: its new connection has no consumer

redigo-lease.go:
  debian: [golang-github-gomodule-redigo-dev]
  library: golang-github-gomodule-redigo-dev
  server: redis
  hop: worker -> db
  defect: it keeps renewing an expired lease, and never acquires a new one

sqlalchemy-outbox.py:
  debian: [python3-sqlalchemy, python3-pymysql, python3-apscheduler, python3-waitress]
  library: python3-sqlalchemy
  server: mariadb
  hop: worker -> db
  defect: one of two jobs does not roll back its invalid session

aiohttp-watch.py:
  debian: [python3-aiohttp]
  library: python3-aiohttp
  roles: [flags, app]
  hop: app -> flags
  defect: it keeps a stale cursor, and gets 410

cachelib-fallback.py:
  debian: [python3-cachelib, python3-redis, python3-waitress]
  library: python3-cachelib
  server: redis
  roles: [app]
  hop: app -> db
  defect: one error turns the cache off for good

ruby-pg-prepared.rb:
  debian: [ruby-pg, ruby-rufus-scheduler, tzdata]
  library: ruby-pg
  server: postgres
  hop: worker -> db
  defect: it does not prepare its statement on the new connection
