squall: 2
name: least-requests-dead-server
formerName: fast-failures
summary: Least-requests load balancing favors a server that fails fast
description: >
  Which load balancing copes with a dead server? One of 8 servers refuses connections. Round-robin
  loses one request in 8. Least-requests loses more, because the dead server looks idle. With
  Envoy's outlier detection or Istio's retries, over 99.9% succeed. Envoy's default limit of 10%
  would eject none of the 8, so it is raised to 20%.
labels: {class: availability, tier: pr}
time: {warmup: 2s, limit: 32s, window: 1s}
system:
  model: server
  nodes: 8
  options: {serviceTime: 10ms, serviceLaw: exponential}
network:
  default: {latency: 100us, bandwidth: unlimited}
  clients: {latency: 100us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 560/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  callers: 1
  deadline: 5s
  timeout: 1s
  route: least-requests
  outlierDetection: {enabled: true, maxEjectionPercent: 20%, alwaysEjectOne: false}
  retry: {preset: none}
faults:
  - {name: down, kind: NodeChaos, action: kill, mode: one, at: 1s, duration: forever}
checks:
  - sometimes: {probe: client.ejected}
thresholds:
  "success{cell:preset=none route=round-robin enabled=false}": ["rate > 87%", "rate < 88%"]
  "success{cell:preset=none route=least-requests enabled=false}": ["rate > 76.6%", "rate < 83%"]
  "success{cell:enabled=true}": ["rate > 99.9%"]
  "success{cell:preset=istio}": ["rate > 99.99%"]
seeds: 1..2
sweep:
  client.retry.preset: [none, istio]
  client.route: [least-requests, round-robin]
  client.outlierDetection.enabled: [true, false]
captions:
  preset=none: no retries
  preset=istio: Istio retries
  route=least-requests: least-requests
  route=round-robin: round-robin
  enabled=true: outlier detection
  enabled=false: no outlier detection
