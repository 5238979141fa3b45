squall: 2
name: failure-correlation
formerName: correlation
summary: Availability by replica count and pairwise failure correlation
description: >
  The number of failed machines is beta-binomial, with one correlation between any two (Bakkaloglu
  et al., CMU-CS-02-129). Machines are 99% available. At 1% correlation, all 5 are down 1.1164e-8 of
  the time instead of 1e-10, and the majority is lost 5.5522e-5 instead of 9.8506e-6. At 10% the
  values are 1.6778e-5 and 1.3717e-3, and 9 machines reach 3.2 nines instead of 7.9. Nothing is
  simulated, because a correlation does not specify when failures occur.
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
