squall: 2
name: how-many-replicas
summary: How many Raft replicas does an objective of 99.99% need?
description: >
  How many Raft replicas does an objective of 99.99% need? Five do. libraft runs on machines that
  fail every 99 h and take 1 h to repair. squall measures each kind of failure in short runs of the
  real code. The objective allows 53 min of downtime per year. One replica is down for 88 h, and 3
  for under 3 h. Five are down for 6 to 9 min, and 7 for 1 to 3 min. By then most of the downtime
  comes from leader elections, which further replicas do not remove.
labels: {class: availability, tier: pr, recommended: "yes"}
time: {warmup: 3s, limit: 6100ms}
system:
  model: raft
  nodes: 3
  options: {electionTimeout: 1s, heartbeatTimeout: 200ms, preVote: true}
load:
  steady: {rate: 5/s}
client:
  deadline: 500ms
  timeout: 200ms
  retry: {maxAttempts: 4, backoff: fixed, initialBackoff: 20ms, maxBackoff: 20ms}
availability:
  mttf: 99h
  mttr: 1h
  objective: 99.99%
  estimator: decompose
  episodes: {settle: 5s, window: 10s, count: 600}  # enough to tell 5 replicas from 7
sweep:
  system.nodes: [1, 3, 5, 7]
thresholds:
  "downtime{service:majority,machines:1}": ["value == 88h"]
  "downtime{service:majority,machines:3}": ["value < 3h"]
  "downtime{service:majority,machines:5}": ["value > 6min", "value < 9min"]
  "downtime{service:majority,machines:7}": ["value > 1min", "value < 3min"]
expect: pass
seeds: 1
