squall: 2
name: maintenance
summary: Weekly maintenance raises downtime from 2.6 h to 3.7 h per year
description: >
  Each of 3 machines (99% available) is taken down for 1 h per week, one at a time and only when all
  are up. A failure during maintenance loses the majority. This adds 1.3e-4 to an unavailability of
  2.98e-4: 3.7 h per year instead of 2.6 h. Daily maintenance adds 9e-4 and quadruples the downtime.
  No exact chain exists, so direct simulation and RESTART splitting must both find these values.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  maintenance: {every: 168h, duration: 1h}
  services:
    - {name: majority, needed: majority}
  estimator: crude
sweep:
  availability.maintenance.every: [24h, 168h, 8766h]
  availability.estimator: [crude, restart]
thresholds:
  "unavailability{service:majority,cell:every=168h,method:crude}": ["value > 3.9e-4 @ 95%", "value < 4.6e-4 @ 95%"]
  "unavailability{service:majority,cell:every=168h,method:restart}": ["value > 3.9e-4 @ 95%", "value < 4.6e-4 @ 95%"]
  "unavailability{service:majority,cell:every=24h}": ["value > 1.05e-3 @ 95%", "value < 1.3e-3 @ 95%"]
  "unavailability{service:majority,cell:every=8766h}": ["value > 2.7e-4 @ 95%", "value < 3.3e-4 @ 95%"]
expect: pass
seeds: 1..300
