squall: 2
name: repair-time
summary: Faster repair (MTTR) adds more availability than more replicas
description: >
  Maps the availability of a majority over machine count and MTTR, with an MTTF of 99 h. Three
  machines repaired in 10 min (5.1 nines) beat 7 machines repaired in 4 h (4.1 nines). When MTTR
  exceeds MTTF, as at 168 h, more machines lower availability. The values are exact: the binomial
  tail of p = MTTR / (MTTF + MTTR).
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
  "unavailability{service:majority,machines:5,cell:mean=1h}": ["value == 9.850600e-6"]
  "unavailability{service:majority,machines:3,cell:mean=10m}": ["value < 1e-5"]
  "unavailability{service:majority,machines:7,cell:mean=4h}": ["value > 1e-5"]
  "unavailability{service:majority,machines:3,cell:mean=168h}": ["value > 0.6"]
  "unavailability{service:majority,machines:9,cell:mean=168h}": ["value > 0.75"]
expect: pass
seeds: 1
