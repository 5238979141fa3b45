squall: 2
name: decomposition-validation
formerName: decomposition-holds
summary: Validates the decomposition estimator against direct simulation
description: >
  Does squall's downtime estimate agree with a long direct simulation? The estimate adds up the
  costs of single failures. To test it, SQLite on libraft also runs for 4 h on machines that fail
  every 5 min. For 1, 3 and 5 replicas, the observed downtime agrees with the estimate.
labels: {class: availability, tier: pr}
time: {warmup: 3s, limit: 15s, cpuLimit: 60s, window: 1s}
system:
  model: raft-sqlite
  nodes: 3
  options: {electionTimeout: 1s, heartbeatTimeout: 200ms, preVote: true}
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, transport: datagram}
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
  deadline: 500ms
  timeout: 200ms
  retry: {maxAttempts: 4, backoff: fixed, initialBackoff: 20ms, maxBackoff: 20ms}
availability:
  window: 1s
  up: "success_rate >= 80%"
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services: [{name: majority, needed: majority}]
  estimator: decompose
  episodes: {settle: 10s, phase: 1s, window: 15s, pilot: 3, count: 20}
  validate: {life: 5m, repair: 60s, duration: 1h}
expect: pass
seeds: 1..4
sweep:
  system.nodes: [1, 3, 5]
