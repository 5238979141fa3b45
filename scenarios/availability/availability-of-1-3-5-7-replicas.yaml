squall: 2
name: availability-of-1-3-5-7-replicas
summary: Downtime per year of 1 to 7 Raft replicas, including failover
description: >
  How much availability does replication add? SQLite on libraft runs on machines that are up 99% of
  the time. One replica is down for 88 h per year, 3 for under 3 h, 5 for 6 to 9 min, and 7 for
  about 2 min. A model without failover predicts 11 s for 7, but leader elections cost more than
  that.
labels: {class: availability, tier: pr}
time: {warmup: 3s, limit: 15s, cpuLimit: 60s, window: 1s}
system:
  model: raft-sqlite
  nodes: 3
  options: {electionTimeout: 1s, heartbeatTimeout: 200ms, preVote: true}
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 10/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: uniform, readProportion: 50%, updateProportion: 50%}
client:
  count: 20
  deadline: 500ms
  timeout: 200ms
  retry: {maxAttempts: 4, backoff: fixed, initialBackoff: 20ms, maxBackoff: 20ms}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
availability:
  window: 1s
  up: "success_rate >= 90%"
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services: [{name: majority, needed: majority}]
  estimator: decompose
  episodes: {settle: 10s, phase: 1s, window: 15s, pilot: 4, count: 40}
thresholds:
  "downtime{service:majority,method:exact,machines:1}": ["value == 87.66h"]
  "downtime{service:majority,method:exact,machines:3}": ["value == 2.612h"]
  "downtime{service:majority,method:exact,machines:5}": ["value == 5.181min"]
  "downtime{service:majority,method:exact,machines:7}": ["value == 10.78s"]
  "downtime{service:majority,method:decompose,machines:1}": ["value > 87h", "value < 88.4h"]
  "downtime{service:majority,method:decompose,machines:3}": ["value > 2.6h", "value < 2.8h"]
  "downtime{service:majority,method:decompose,machines:5}": ["value > 6min", "value < 9min"]
  "downtime{service:majority,method:decompose,machines:7}": ["value > 1.5min", "value < 3min"]
expect: pass
seeds: 1..2
sweep:
  system.nodes: [1, 3, 5, 7]
  availability.estimator: [exact, decompose]
