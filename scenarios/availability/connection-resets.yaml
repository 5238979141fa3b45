squall: 2
name: connection-resets
summary: Connection resets fail 10% of requests unless gRPC retries them
description: >
  A NAT, firewall or load balancer resets all client connections once per second. In-flight requests
  fail with an unknown outcome. Requests take 100 ms, so 10% fail without retries. gRPC reports
  UNAVAILABLE and its retryPolicy resends the call, so all requests succeed.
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
