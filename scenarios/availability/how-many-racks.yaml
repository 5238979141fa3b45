squall: 2
name: how-many-racks
summary: Over how many racks should 9 replicas be spread?
description: >
  Over how many racks should 9 replicas be spread? A service needs a majority of 9 machines, each of
  which is up 99% of the time. A rack fails for 4 h every 10,000 h. In one rack, the service is down
  for 3.5 h per year. In 3 racks it survives the loss of any one, and is down for 1.2 min. In 9
  racks, it is down for 0.47 s.
labels: {class: availability, tier: pr, recommended: "yes"}
system: {model: quorum, nodes: 9}  # no code runs, because the estimate is a formula
availability:
  mttf: 99h
  mttr: 1h
  groups: {name: rack, count: 3, life: {mean: 10000h}, repair: {mean: 4h}}
  estimator: exact
sweep:
  availability.groups.count: [1, 3, 9]
thresholds:
  "downtime{service:majority,cell:count=1}": ["value == 3.5h"]
  "downtime{service:majority,cell:count=3}": ["value == 1.2min"]
  "downtime{service:majority,cell:count=9}": ["value == 0.47s"]
expect: pass
seeds: 1
