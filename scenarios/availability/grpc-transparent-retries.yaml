squall: 2
name: grpc-transparent-retries
formerName: full-inbox
summary: gRPC transparent retries hide a server with a full input queue
description: >
  Do gRPC's transparent retries hide an overloaded server? One of 8 servers rejects requests before
  its application sees them. Without transparent retries, under 89% of requests succeed, even with a
  throttled retry policy. With them, over 98% do, and with both over 99.9%.
labels: {class: availability, tier: pr}
time: {warmup: 2s, limit: 42s, window: 1s}
system:
  model: server
  nodes: 8
  options: {serviceTime: 1us, serviceLaw: deterministic, uses: time}
  host: {cores: 1, queue: {limit: 4, onFull: reject}, cpu: {perMessage: 100us, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 1000/s
    duration: 40s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: 10s
  timeout: 500ms
  route: random
  retry: {preset: grpc-throttling}
faults:
  - {name: starve, kind: StressChaos, action: capacity, factor: 0.0001%, mode: one, at: 1s, duration: forever}
checks:
  - sometimes: {probe: client.retried-transparently}
thresholds:
  "success{cell:preset=none transparent=false}": ["rate > 87%", "rate < 88%"]
  "success{cell:preset=none transparent=true}": ["rate > 98.2%", "rate < 98.7%"]
  "success{cell:preset=grpc-throttling transparent=false}": ["rate < 88.5%"]
  "success{cell:preset=grpc-throttling transparent=true}": ["rate > 99.98%"]
  "amplification{cell:preset=none transparent=true}": ["value > 1.12", "value < 1.13"]
  "amplification{cell:preset=grpc-throttling transparent=false}": ["value < 1.01"]
  "amplification{cell:preset=grpc-throttling transparent=true}": ["value > 1.135", "value < 1.15"]
seeds: 1..2
sweep:
  client.retry.preset: [none, grpc-throttling]
  client.retry.transparent: [true, false]
captions:
  preset=none: no retry policy
  preset=grpc-throttling: throttled retries
  transparent=true: transparent retries
  transparent=false: no transparent retries
