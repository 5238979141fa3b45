squall: 2
name: even-replica-counts
formerName: even-is-worse
summary: Four replicas lose their quorum twice as often as three
description: >
  Is a fourth replica worth adding? No. Clusters of 3 and 4 both lose their majority when 2 machines
  fail, and 4 machines do that twice as often. Every even count has twice the downtime of the odd
  count before it.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services:
    - {name: majority, needed: majority}
  estimator: exact
sweep:
  system.nodes: [1, 2, 3, 4, 5, 6]
  availability.estimator: [exact, is]
thresholds:
  "unavailability{service:majority,method:exact,machines:1}": ["value == 1.000000e-2"]
  "unavailability{service:majority,method:exact,machines:2}": ["value == 1.990000e-2"]
  "unavailability{service:majority,method:exact,machines:3}": ["value == 2.980000e-4"]
  "unavailability{service:majority,method:exact,machines:4}": ["value == 5.920300e-4"]
  "unavailability{service:majority,method:exact,machines:5}": ["value == 9.850600e-6"]
  "unavailability{service:majority,method:exact,machines:6}": ["value == 1.955359e-5"]
  "unavailability{service:majority,method:is,machines:2}": ["value > 0.0195 @ 99%"]
  "unavailability{service:majority,method:is,machines:3}": ["value < 3.1e-4 @ 99%"]
  "unavailability{service:majority,method:is,machines:4}": ["value > 5.7e-4 @ 99%"]
  "unavailability{service:majority,method:is,machines:5}": ["value < 1.03e-5 @ 99%"]
  "unavailability{service:majority,method:is,machines:6}": ["value > 1.89e-5 @ 99%"]
expect: pass
seeds: 1..10
