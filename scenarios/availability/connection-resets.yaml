squall: 2
name: connection-resets
summary: Connection resets fail 10% of requests unless gRPC retries them
description: >
  What do connection resets cost? A firewall or load balancer resets all connections once per
  second, and requests take 100 ms. Without retries, 10% of requests fail. With gRPC's retry policy,
  over 99.9% succeed.
labels: {class: availability, tier: pr}
time: {warmup: 2s, limit: 62s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: deterministic, servers: 100, uses: time}
network:
  default: {latency: 100us}
load:
  users:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client: {deadline: 5s, timeout: 1s, retry: {preset: grpc}}
faults:
  - {name: resets, kind: NetworkChaos, action: reset, clients: true, every: 1s}
thresholds:
  "success{cell:preset=none}": ["rate > 89%", "rate < 91%"]
  "success{cell:preset=grpc}": ["rate > 99.9%"]
seeds: 1..2
sweep:
  client.retry.preset: [none, grpc]
captions:
  preset=none: no retries
  preset=grpc: gRPC retries
