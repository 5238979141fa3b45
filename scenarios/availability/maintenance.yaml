squall: 2
name: maintenance
summary: Weekly maintenance raises downtime from 2.6 h to 3.7 h per year
description: >
  How much downtime does rolling maintenance add? Each of 3 machines is taken down for 1 h in turn,
  and a failure during that hour loses the majority. With yearly maintenance, the service is down
  for about 2.6 h per year. Weekly maintenance makes that about 3.7 h, and daily maintenance about
  10 h.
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
captions:
  every=24h: daily maintenance
  every=168h: weekly maintenance
  every=8766h: yearly maintenance
