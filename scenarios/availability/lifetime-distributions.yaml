squall: 2
name: lifetime-distributions
formerName: laws
summary: Availability depends on MTTF and MTTR, not on their distribution
description: >
  Three machines (MTTF 99 h, MTTR 1 h) fail by exponential, Weibull, gamma, lognormal or empirical
  distributions. With a repair crew per machine, renewal theory gives a majority unavailability of
  2.98e-4 for all five, and RESTART splitting must reproduce it. With one shared crew, only the
  exponential case has an exact chain (5.998189e-4). The other distributions are within 10% of it.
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
expect: pass
seeds: 1..6
