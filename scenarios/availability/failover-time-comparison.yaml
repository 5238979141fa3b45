squall: 2
name: failover-time-comparison
formerName: variants
summary: A failover of 10 s instead of 30 s saves 30 minutes per year
description: >
  Three machines (MTTF 99 h, MTTR 1 h) need a majority and a leader. Exact unavailability is
  3.268734e-4 with a 10 s failover and 3.846105e-4 with 30 s, a difference of 30.37 min per year.
  Direct simulation adds seeds until each estimate is within 1.5%. Both configurations see the same
  failures, so their difference is known precisely; independent seeds would need far more runs.
  Estimates and difference must match the exact chain.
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
