squall: 2
name: downtime-by-replica-count
formerName: four-stories
summary: Downtime per year under four assumptions, for 1 to 10 replicas
description: >
  How much do the assumptions change the downtime of 1 to 10 replicas? If any copy suffices or only
  a majority is needed, 10 replicas are down for under 1 s per year. The failovers of real libraft
  code, or failures with a common cause, set a floor of minutes. downtime-by-replica-count-small is
  a shorter version.
labels: {class: availability, tier: nightly}
time: {warmup: 12s, limit: 40s, cpuLimit: 60s, window: 1s}
system:
  model: raft-sqlite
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
  deadline: 500ms
  timeout: 200ms
  retry: {maxAttempts: 4, backoff: fixed, initialBackoff: 20ms, maxBackoff: 20ms}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
availability:
  window: 1s
  up: "success_rate >= 80%"
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  shocks: {share: 0%}
  services: [{name: any-copy, needed: any}]
  estimator: exact
  episodes: {settle: 40s, phase: 4s, window: 60s, pilot: 4, count: 300}
sweep:
  system.nodes: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
  availability.services:
    - [{name: any-copy, needed: any}]
    - [{name: majority, needed: majority}]
    - [{name: real-code, needed: majority, failover: 10s}]
    - [{name: common-cause, needed: majority}]
  availability.estimator: [exact, exact, decompose, exact]
  availability.shocks.share: [0%, 0%, 0%, 1%]
  thresholds:
    - "downtime{service:any-copy,machines:1}": ["value == 87.66h"]
      "downtime{service:any-copy,machines:3}": ["value == 31.56s"]
      "downtime{service:any-copy,machines:10}": ["value == 315.6fs"]
    - "downtime{service:majority,machines:3}": ["value == 2.612h"]
      "downtime{service:majority,machines:5}": ["value == 5.181min"]
      "downtime{service:majority,machines:10}": ["value == 762.7ms"]
    - "downtime{service:real-code,machines:1}": ["value > 87h", "value < 88.4h"]
      "downtime{service:real-code,machines:3}": ["value > 2.7h", "value < 3.1h"]
      "downtime{service:real-code,machines:7}": ["value > 13min", "value < 18min"]
      "downtime{service:real-code,machines:10}": ["value > 13min", "value < 18min"]
      "unavailability{service:real-code,against:exact}": ["value > 0.9", "value < 1.25"]
    - "unavailability{service:common-cause,machines:3}": ["value == 3.7740e-4"]
      "unavailability{service:common-cause,machines:5}": ["value == 8.9426e-5"]
      "downtime{service:common-cause,machines:10}": ["value > 30min"]
zip: {stories: [availability.services, availability.estimator, availability.shocks.share, thresholds]}
expect: pass
seeds: 1..2
