squall: 2
name: failover-time-comparison
formerName: variants
summary: A failover of 10 s instead of 30 s saves 30 minutes per year
description: >
  How much downtime does a faster failover save? Three machines are each up 99% of the time, and
  need a majority and a leader. A failover of 10 s instead of 30 s saves about 30 min per year.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services:
    - {name: writes, needed: majority, failover: 10s}
  estimator: crude
  precision: {halfWidth: 1.5%, minRuns: 10}
sweep:
  availability.services[0].failover: [10s, 30s]
thresholds:
  "unavailability{service:writes,against:exact}": ["value > 0.97 @ 95%", "value < 1.03 @ 95%"]
  "unavailability{service:writes,cell:failover=10s}": ["value > 3.2e-4", "value < 3.35e-4"]
  "unavailability{service:writes,cell:failover=30s}": ["value > 3.75e-4", "value < 3.95e-4"]
  "downtime{service:writes,cell:failover=10s,than:failover=30s}": ["value < -30min @ 95%", "value > -30.8min @ 95%"]
expect: pass
seeds: 1..40
captions:
  failover=10s: 10 s failover
  failover=30s: 30 s failover
