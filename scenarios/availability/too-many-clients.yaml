squall: 2
name: too-many-clients
summary: A database connection limit fails 33% of requests at low load
description: >
  What happens if clients need more connections than a database allows? With 150 clients and
  PostgreSQL's default limit of 100, a third of the requests fail although the database is nearly
  idle. With 100 clients, or without the limit, over 99.9% succeed.
labels: {class: availability, tier: pr}
time: {warmup: 10s, limit: 70s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 1ms, serviceLaw: exponential}
  host: {connections: 100, cpu: {perConnection: 2ms}}
network:
  default: {latency: 100us}
load:
  application:
    executor: constant-arrival-rate
    rate: 150/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  count: 150
  callers: count
  deadline: 1s
  timeout: 1s
  connection: {enabled: true, roundTrips: 2}
  retry: {preset: none}
checks:
  - sometimes: {probe: client.connection-failed}
thresholds:
  "success{cell:connections=100 callers=150}": ["rate > 66%", "rate < 67.4%"]
  "success{cell:connections=100 callers=100}": ["rate > 99.9%"]
  "success{cell:connections=unlimited}": ["rate > 99.9%"]
seeds: 1..2
sweep:
  system.host.connections: [100, unlimited]
  client.callers: [150, 100]
captions:
  connections=100: limit of 100
  connections=unlimited: no limit
  callers=150: 150 clients
  callers=100: 100 clients
