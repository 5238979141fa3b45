squall: 2
name: racks
summary: Downtime of 9 machines placed in 1, 3 or 9 racks
description: >
  Over how many racks should 9 machines be spread? A rack fails for 4 h every 10,000 h. In one rack,
  any service is down for 3.5 h per year. In 3 racks, a majority is down for about 1 min, and in 9
  racks for under 1 s. A service that needs only one copy gains even more.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 9}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  groups: {name: rack, count: 3, life: {mean: 10000h, distribution: exponential}, repair: {mean: 4h, distribution: exponential}}
  services:
    - {name: any-copy, needed: any}
    - {name: majority, needed: majority}
  estimator: exact
sweep:
  availability.groups.count: [1, 3, 9]
  availability.estimator: [exact, is]
thresholds:
  "unavailability{service:any-copy,method:exact,cell:count=1}": ["value == 3.998401e-4"]
  "unavailability{service:majority,method:exact,cell:count=1}": ["value == 3.998522e-4"]
  "unavailability{service:any-copy,method:exact,cell:count=3}": ["value == 6.440389e-11"]
  "unavailability{service:majority,method:exact,cell:count=3}": ["value == 2.242095e-6"]
  "unavailability{service:majority,method:exact,cell:count=9}": ["value == 1.477609e-8"]
  "downtime{service:majority,method:exact,cell:count=1}": ["value == 3.505h"]
  "unavailability{service:any-copy,method:exact,cell:count=9}": ["value == 1.418e-18"]
  "unavailability{service:any-copy,method:is,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
  "unavailability{service:majority,method:is,cell:count=1,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
  "unavailability{service:majority,method:is,cell:count=3,against:exact}": ["value > 0.9 @ 95%", "value < 1.1 @ 95%"]
  "unavailability{service:majority,method:is,cell:count=9,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
expect: pass
seeds: 1..20
