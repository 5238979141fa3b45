squall: 2
name: failover-floor
summary: Leader failover time sets a downtime floor for any replica count
description: >
  Can more replicas remove all downtime? No. The leader fails equally often at any cluster size, and
  each failover of libraft takes about 10 s here. From 5 replicas on, failover is the largest cause,
  and 7 replicas are still down for 13 to 18 min per year.
labels: {class: availability, tier: pr}
time: {warmup: 12s, limit: 40s, cpuLimit: 60s, window: 1s}
system:
  model: raft
  nodes: 3
  options: {electionTimeout: 6s, heartbeatTimeout: 500ms, preVote: true}
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 5/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: uniform, readProportion: 50%, updateProportion: 50%}
client:
  count: 20
  deadline: 1s
  timeout: 600ms
  retry: {maxAttempts: 4, backoff: fixed, initialBackoff: 20ms, maxBackoff: 20ms}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
availability:
  window: 1s
  up: "success_rate >= 80%"
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services: [{name: writes, needed: majority, failover: 10s}]
  estimator: decompose
  episodes: {settle: 40s, phase: 4s, window: 60s, pilot: 4, count: 40}
thresholds:
  "unavailability{service:writes,method:exact,machines:3}": ["value == 3.268734e-4"]
  "unavailability{service:writes,method:exact,machines:5}": ["value == 3.796227e-5"]
  "downtime{service:writes,method:decompose,machines:5}": ["value > 18min", "value < 24min"]
  "downtime{service:writes,method:decompose,machines:7}": ["value > 13min", "value < 18min"]
  "unavailability{service:writes,method:decompose,against:exact}": ["value > 0.9", "value < 1.15"]
expect: pass
seeds: 1..2
sweep:
  system.nodes: [1, 3, 5, 7]
  availability.estimator: [exact, decompose]
