squall: 2
name: read-write-quorum-sizes
formerName: quorums
summary: Quorum sizes trade read availability against write availability
description: >
  How does the size of a quorum affect its downtime? Each of 5 machines is up 99% of the time. An
  operation that needs one of them is down for 3.2 ms per year, one that needs 3 for 5.2 min, and
  one that needs all for 18 days. A small read quorum is therefore paid for by the writes.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 5}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services:
    - {name: quorum-1, needed: 1}
    - {name: quorum-2, needed: 2}
    - {name: quorum-3, needed: 3}
    - {name: quorum-4, needed: 4}
    - {name: quorum-5, needed: 5}
  estimator: exact
sweep:
  system.nodes: [5, 6, 7]
  availability.estimator: [exact, is]
thresholds:
  "unavailability{service:quorum-1,method:exact,machines:5}": ["value == 1.000000e-10"]
  "unavailability{service:quorum-2,method:exact,machines:5}": ["value == 4.96e-8"]
  "unavailability{service:quorum-3,method:exact,machines:5}": ["value == 9.850600e-6"]
  "unavailability{service:quorum-4,method:exact,machines:5}": ["value == 9.801496e-4"]
  "unavailability{service:quorum-5,method:exact,machines:5}": ["value == 4.900995e-2"]
  "downtime{service:quorum-1,method:exact,machines:5}": ["value == 3.156ms"]
  "downtime{service:quorum-3,method:exact,machines:5}": ["value == 5.181min"]
  "downtime{service:quorum-5,method:exact,machines:5}": ["value == 429.6h"]
  "unavailability{service:quorum-1,method:is,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
  "unavailability{service:quorum-2,method:is,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
  "unavailability{service:quorum-3,method:is,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
  "unavailability{service:quorum-4,method:is,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
  "unavailability{service:quorum-5,method:is,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
expect: pass
seeds: 1..8
