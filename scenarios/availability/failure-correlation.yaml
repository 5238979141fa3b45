squall: 2
name: failure-correlation
formerName: correlation
summary: Availability by replica count and pairwise failure correlation
description: >
  How much does a correlation between failures cost? Each machine is up 99% of the time. A majority
  of 5 is down for 5.2 min per year if they fail independently, for 29 min at a correlation of 1%,
  and for 12 h at 10%. The model is from Bakkaloglu et al. (CMU-CS-02-129).
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 5}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  correlation: 0%
  services:
    - {name: any-copy, needed: any}
    - {name: majority, needed: majority}
  estimator: auto
sweep:
  system.nodes: [1, 3, 5, 7, 9]
  availability.correlation: [0%, 0.1%, 1%, 5%, 10%, 30%]
thresholds:
  "downtime{service:majority,machines:5,cell:correlation=0%}": ["value == 5.2min"]
  "downtime{service:majority,machines:5,cell:correlation=1%}": ["value == 29min"]
  "downtime{service:majority,machines:5,cell:correlation=10%}": ["value == 12h"]
  "unavailability{service:any-copy,machines:3,cell:correlation=0.1%}": ["value == 1.3164e-6"]
  "unavailability{service:majority,machines:3,cell:correlation=0.1%}": ["value == 3.2707e-4"]
  "unavailability{service:any-copy,machines:3,cell:correlation=1%}": ["value == 5.8912e-6"]
  "unavailability{service:majority,machines:3,cell:correlation=1%}": ["value == 5.8522e-4"]
  "unavailability{service:any-copy,machines:3,cell:correlation=5%}": ["value == 6.2050e-5"]
  "unavailability{service:majority,machines:3,cell:correlation=5%}": ["value == 1.6609e-3"]
  "unavailability{service:any-copy,machines:3,cell:correlation=10%}": ["value == 2.0710e-4"]
  "unavailability{service:majority,machines:3,cell:correlation=10%}": ["value == 2.8558e-3"]
  "unavailability{service:any-copy,machines:3,cell:correlation=30%}": ["value == 1.4335e-3"]
  "unavailability{service:majority,machines:3,cell:correlation=30%}": ["value == 6.3431e-3"]
  "unavailability{service:any-copy,machines:5,cell:correlation=0%}": ["value == 1.000000e-10"]
  "unavailability{service:majority,machines:5,cell:correlation=0%}": ["value == 9.850600e-6"]
  "unavailability{service:any-copy,machines:5,cell:correlation=0.1%}": ["value == 2.3804e-10"]
  "unavailability{service:majority,machines:5,cell:correlation=0.1%}": ["value == 1.2909e-5"]
  "unavailability{service:any-copy,machines:5,cell:correlation=1%}": ["value == 1.1164e-8"]
  "unavailability{service:majority,machines:5,cell:correlation=1%}": ["value == 5.5522e-5"]
  "unavailability{service:any-copy,machines:5,cell:correlation=5%}": ["value == 1.6391e-6"]
  "unavailability{service:majority,machines:5,cell:correlation=5%}": ["value == 4.9538e-4"]
  "unavailability{service:any-copy,machines:5,cell:correlation=10%}": ["value == 1.6778e-5"]
  "unavailability{service:majority,machines:5,cell:correlation=10%}": ["value == 1.3717e-3"]
  "unavailability{service:any-copy,machines:5,cell:correlation=30%}": ["value == 5.1621e-4"]
  "unavailability{service:majority,machines:5,cell:correlation=30%}": ["value == 5.2429e-3"]
expect: pass
seeds: 1
captions:
  correlation=0%: independent failures
  correlation=0.1%: 0.1% correlation
  correlation=1%: 1% correlation
  correlation=5%: 5% correlation
  correlation=10%: 10% correlation
  correlation=30%: 30% correlation
