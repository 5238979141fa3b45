squall: 2
name: single-repair-crew
formerName: one-repairman
summary: One shared repair crew multiplies quorum downtime by 6
description: >
  How much downtime does a shared repair crew add? Failed machines stay down while they wait for it.
  A majority of 5 machines is down for 5.2 min per year with a crew for each, and for 32 min with
  one crew for all.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 5}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  crews: 1
  services:
    - {name: any-copy, needed: any}
    - {name: majority, needed: majority}
  estimator: exact
sweep:
  system.nodes: [2, 3, 5, 7]
  availability.crews: [1, unlimited]
  availability.estimator: [exact, is]
thresholds:
  "downtime{service:majority,method:exact,machines:5,cell:crews=1}": ["value == 31.53min"]
  "unavailability{service:any-copy,method:exact,machines:2,cell:crews=1}": ["value == 1.999800e-4"]
  "unavailability{service:majority,method:exact,machines:2,cell:crews=1}": ["value == 1.999800e-2"]
  "unavailability{service:any-copy,method:exact,machines:3,cell:crews=1}": ["value == 5.998189e-6"]
  "unavailability{service:majority,method:exact,machines:3,cell:crews=1}": ["value == 5.998189e-4"]
  "unavailability{service:any-copy,method:exact,machines:5,cell:crews=1}": ["value == 1.198777e-8"]
  "unavailability{service:majority,method:exact,machines:5,cell:crews=1}": ["value == 5.994483e-5"]
  "unavailability{service:majority,method:exact,machines:5,cell:crews=unlimited}": ["value == 9.850600e-6"]
  "unavailability{service:any-copy,method:is,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
  "unavailability{service:majority,method:is,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
expect: pass
seeds: 1..8
captions:
  crews=1: one shared crew
  crews=unlimited: a crew per machine
