squall: 2
name: weibull-lifetimes
formerName: weibull
summary: Weibull lifetimes give the same availability as exponential ones
description: >
  Do failures that come in bursts change the downtime? Not if each machine has its own repair crew.
  With Weibull lifetimes and lognormal repair times, the downtime equals that of exponential ones
  with the same means. A majority of 5 machines is still down for 5.2 min per year.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: weibull, shape: 0.7}
  repair: {mean: 1h, p99: 6.21h, distribution: lognormal}
  services:
    - {name: any-copy, needed: any}
    - {name: majority, needed: majority}
  estimator: exact
sweep:
  system.nodes: [2, 3, 4, 5]
  availability.estimator: [exact, restart]
thresholds:
  "unavailability{service:any-copy,method:binomial,machines:5}": ["value == 1.000000e-10"]
  "unavailability{service:majority,method:binomial,machines:5}": ["value == 9.850600e-6"]
  "unavailability{service:any-copy,method:restart,against:exact}": ["value > 0.6", "value < 1.4"]
  "unavailability{service:majority,method:restart,against:exact}": ["value > 0.75", "value < 1.25"]
expect: pass
seeds: 1..15
