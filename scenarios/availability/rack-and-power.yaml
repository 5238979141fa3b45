squall: 2
name: rack-and-power
summary: A second power feed can increase the downtime of a majority
description: >
  Does a second power feed reduce downtime? Not for a majority. Six machines stand in 3 racks, on 1
  or 2 feeds. With two feeds, the loss of either stops half of the machines, so a majority is down
  more often. A service that needs only half of the machines gains.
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
captions:
  count=1: one feed
  count=2: two feeds
  share=0%: independent machines
  share=10%: 10% rack-wide failures
