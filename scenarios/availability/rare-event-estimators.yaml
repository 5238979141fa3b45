squall: 2
name: rare-event-estimators
formerName: twenty-nines
summary: Importance sampling and RESTART estimate an unavailability of 1e-20
description: >
  Can a simulation estimate an outage that is too rare to observe? Ten machines that are each up 99%
  of the time are all down for far less than 1 ms per year. Importance sampling and RESTART
  splitting both match the exact result. Shared repair crews raise the downtime, and failures with a
  common cause raise it far more.
labels: {class: availability, tier: soak}
system: {model: raft, nodes: 10}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  crews: unlimited
  shocks: {share: 0%}
  services:
    - {name: any-copy, needed: any}
  estimator: exact
sweep:
  system.nodes: [9, 10, 11]
  availability.crews: [1, 2, unlimited]
  availability.shocks.share: [0%, 0.01%, 10%]
  availability.estimator: [exact, is, restart]
thresholds:
  "unavailability{service:any-copy,method:exact,machines:9,cell:crews=1 share=0%}": ["value == 3.615135e-13"]
  "unavailability{service:any-copy,method:exact,machines:10,cell:crews=1 share=0%}": ["value == 3.611609e-14"]
  "unavailability{service:any-copy,method:exact,machines:11,cell:crews=1 share=0%}": ["value == 3.968418e-15"]
  "unavailability{service:any-copy,method:exact,machines:9,cell:crews=2 share=0%}": ["value == 1.417440e-15"]
  "unavailability{service:any-copy,method:exact,machines:10,cell:crews=2 share=0%}": ["value == 7.087075e-17"]
  "unavailability{service:any-copy,method:exact,machines:11,cell:crews=2 share=0%}": ["value == 3.897803e-18"]
  "unavailability{service:any-copy,method:exact,machines:9,cell:crews=unlimited share=0%}": ["value == 1.000000e-18"]
  "unavailability{service:any-copy,method:exact,machines:10,cell:crews=unlimited share=0%}": ["value == 1.000000e-20"]
  "unavailability{service:any-copy,method:exact,machines:11,cell:crews=unlimited share=0%}": ["value == 1.000000e-22"]
  "unavailability{service:any-copy,method:is,against:exact}": ["value > 0.95 @ 95%", "value < 1.05 @ 95%"]
  "unavailability{service:any-copy,method:restart,against:exact}": ["value > 0.88 @ 95%", "value < 1.12 @ 95%"]
expect: pass
seeds: 1..60
