squall: 2
name: lifetime-distributions
formerName: laws
summary: Availability depends on MTTF and MTTR, not on their distribution
description: >
  Does the distribution of machine lifetimes change the downtime? Hardly. Three machines fail by
  five distributions with the same mean, and the downtime of their majority is about the same for
  all. Sharing one repair crew doubles it.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  crews: unlimited
  services:
    - {name: majority, needed: majority}
  estimator: restart
sweep:
  availability.life:
    - {mean: 99h, distribution: exponential}
    - {mean: 99h, distribution: weibull, shape: 0.7}
    - {mean: 99h, distribution: gamma, shape: 3}
    - {mean: 99h, p99: 500h, distribution: lognormal}
    - {points: [{at: 0%, value: 0s}, {at: 50%, value: 99h}, {at: 100%, value: 198h}], distribution: empirical}
  availability.crews: [unlimited, 1]
thresholds:
  "unavailability{service:majority,cell:crews=unlimited}": ["value > 2.6e-4", "value < 3.4e-4"]
  "unavailability{service:majority,cell:crews=unlimited,against:exact}": ["value > 0.85", "value < 1.15"]
  "unavailability{service:majority,cell:crews=1}": ["value > 5.3e-4", "value < 6.7e-4"]
captions:
  "life=#1:mean": exponential
  "life=#2:mean": Weibull
  "life=#3:mean": gamma
  "life=#4:mean": lognormal
  "life=#5:points": empirical
  crews=unlimited: a crew per machine
  crews=1: one shared crew
expect: pass
seeds: 1..6
