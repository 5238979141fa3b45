squall: 2
name: rack-and-power
summary: A second power feed can increase the downtime of a majority
description: >
  Six 99% available machines are spread over 3 racks and 1 or 2 power feeds. A rack fails for 4 h
  every 10,000 h, a feed for 2 h every 50,000 h. A second feed lowers the probability of fewer than
  3 machines from 4.13e-5 to 3.81e-6. But either feed now takes down the majority: 1.291 h per year
  instead of 56 min. If 10% of machine failures affect the whole rack, no exact chain applies, and
  RESTART splitting estimates the result within 10% to 20%.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 6}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  groups:
    - {name: rack, count: 3, life: {mean: 10000h, distribution: exponential}, repair: {mean: 4h, distribution: exponential}, shocks: 0%}
    - {name: power, count: 2, life: {mean: 50000h, distribution: exponential}, repair: {mean: 2h, distribution: exponential}}
  services:
    - {name: half, needed: 3}
    - {name: majority, needed: majority}
  estimator: auto
sweep:
  availability.groups.power.count: [1, 2]
  availability.groups.rack.shocks.share: [0%, 10%]
  availability.estimator: [auto, restart]
thresholds:
  "unavailability{service:half,method:binomial,cell:count=1}": ["value == 4.133485e-5"]
  "unavailability{service:majority,method:binomial,cell:count=1}": ["value == 1.072334e-4"]
  "unavailability{service:half,method:binomial,cell:count=2}": ["value == 3.806955e-6"]
  "unavailability{service:majority,method:binomial,cell:count=2}": ["value == 1.472275e-4"]
  "downtime{service:majority,method:binomial,cell:count=2}": ["value == 1.291h"]
  "unavailability{service:half,method:restart,cell:share=0%,against:exact}": ["value > 0.8", "value < 1.2"]
  "unavailability{service:majority,method:restart,cell:share=0%,against:exact}": ["value > 0.9", "value < 1.1"]
  "unavailability{service:half,method:restart,cell:count=1 share=10%}": ["value > 3.7e-5", "value < 5.1e-5"]
  "unavailability{service:majority,method:restart,cell:count=1 share=10%}": ["value > 1.44e-4", "value < 1.76e-4"]
  "unavailability{service:half,method:restart,cell:count=2 share=10%}": ["value > 5.5e-6", "value < 7.4e-6"]
  "unavailability{service:majority,method:restart,cell:count=2 share=10%}": ["value > 1.8e-4", "value < 2.2e-4"]
expect: pass
seeds: 1..2
