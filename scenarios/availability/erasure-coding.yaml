squall: 2
name: erasure-coding
formerName: erasure
summary: Downtime of five k-of-n erasure codes
description: >
  Which erasure code has the least downtime? A code needs k of n machines, each of which is up 99%
  of the time. The number of failures that it tolerates matters most, so 4 of 6 is the worst. At
  equal tolerance, fewer machines are better, so 8 of 12 is the best.
labels: {class: availability, tier: pr}
system: {model: quorum, nodes: 6}  # no code runs, because only machine failures count
availability:
  machines: 6
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services:
    - {name: data, needed: 4}
  estimator: exact
zip:
  codes: [availability.machines, "availability.services.data.needed"]
sweep:
  availability.machines: [6, 9, 12, 13, 14]
  availability.services.data.needed: [4, 6, 8, 9, 10]
  availability.estimator: [exact, is]
thresholds:
  "unavailability{service:data,method:exact,machines:6}": ["value == 1.955359e-5"]
  "unavailability{service:data,method:exact,machines:9}": ["value == 1.210433e-6"]
  "unavailability{service:data,method:exact,machines:13}": ["value == 1.203729e-7"]
  "unavailability{service:data,method:exact,machines:12}": ["value == 7.469708e-8"]
  "unavailability{service:data,method:exact,machines:14}": ["value == 1.856894e-7"]
  "unavailability{service:data,method:is,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
expect: pass
seeds: 1..8
