squall: 2
name: repair-time
summary: Faster repair (MTTR) adds more availability than more replicas
description: >
  Does faster repair help more than further replicas? Often it does. Three machines that are
  repaired in 10 min have less downtime than 7 that are repaired in 4 h. If a repair takes longer
  than a machine lasts, more replicas even add downtime.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services:
    - {name: majority, needed: majority}
  estimator: exact
sweep:
  system.nodes: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
  availability.repair.mean: [1m, 10m, 1h, 4h, 24h, 72h, 168h]
thresholds:
  "unavailability{service:majority,machines:3,cell:mean=10m}": ["value < 1e-5"]
  "unavailability{service:majority,machines:5,cell:mean=1h}": ["value == 9.850600e-6"]
  "unavailability{service:majority,machines:7,cell:mean=4h}": ["value > 1e-5"]
  "unavailability{service:majority,machines:3,cell:mean=168h}": ["value > 0.6"]
  "unavailability{service:majority,machines:9,cell:mean=168h}": ["value > 0.75"]
expect: pass
seeds: 1
captions:
  mean=1m: 1 min repair
  mean=10m: 10 min repair
  mean=1h: 1 h repair
  mean=4h: 4 h repair
  mean=24h: 1 day repair
  mean=72h: 3 day repair
  mean=168h: 7 day repair
