squall: 2
name: majority-quorum-downtime
formerName: majority
summary: Downtime per year of a majority quorum of 1 to 10 machines
description: >
  How long is a majority of machines down, if each is up 99% of the time? One machine is down for 88
  h per year, 3 for 2.6 h, 5 for 5.2 min and 7 for 11 s. Each even count is worse than the odd count
  before it.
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
  availability.estimator: [exact, is, crude]
thresholds:
  "downtime{service:majority,method:exact,machines:1}": ["value == 87.66h"]
  "downtime{service:majority,method:exact,machines:2}": ["value == 174.4h"]
  "downtime{service:majority,method:exact,machines:3}": ["value == 2.612h"]
  "downtime{service:majority,method:exact,machines:4}": ["value == 5.190h"]
  "downtime{service:majority,method:exact,machines:5}": ["value == 5.181min"]
  "downtime{service:majority,method:exact,machines:6}": ["value == 10.28min"]
  "downtime{service:majority,method:exact,machines:7}": ["value == 10.78s"]
  "downtime{service:majority,method:exact,machines:8}": ["value == 21.39s"]
  "downtime{service:majority,method:exact,machines:9}": ["value == 384.5ms"]
  "downtime{service:majority,method:exact,machines:10}": ["value == 762.7ms"]
  "unavailability{service:majority,method:exact,machines:5}": ["value == 9.850600e-6"]
  "unavailability{service:majority,method:exact,machines:7}": ["value == 3.416698e-7"]
  "unavailability{service:majority,method:exact,machines:9}": ["value == 1.218537e-8"]
  "unavailability{service:majority,method:is,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
  "unavailability{service:majority,method:crude,machines:3}": ["value > 2.8e-4 @ 95%", "value < 3.2e-4 @ 95%"]
  "unavailability{service:majority,method:crude,machines:5}": ["value > 8.5e-6 @ 95%", "value < 1.15e-5 @ 95%"]
expect: pass
seeds: 1..3
