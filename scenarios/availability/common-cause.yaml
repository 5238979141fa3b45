squall: 2
name: common-cause
summary: Correlated failures limit the availability that replicas can add
description: >
  How much do failures with a common cause cost? Each machine is up 99% of the time, and some of the
  failures stop all machines at once. A majority of 5 is down for 5.2 min per year without such
  failures, and for 47 min if they are 1% of all. More replicas then help little.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 5}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  shocks: {share: 0%}
  services:
    - {name: any-copy, needed: any}
    - {name: majority, needed: majority}
  estimator: exact
sweep:
  system.nodes: [1, 3, 5, 7, 9]
  availability.shocks.share: [0%, 0.01%, 0.1%, 1%, 10%]
  availability.estimator: [exact, is]
thresholds:
  "downtime{service:majority,method:exact,machines:5,cell:share=0%}": ["value == 5.2min"]
  "downtime{service:majority,method:exact,machines:5,cell:share=1%}": ["value == 47min"]
  "unavailability{service:any-copy,method:exact,machines:3,cell:share=0.01%}": ["value == 1.3381e-6"]
  "unavailability{service:majority,method:exact,machines:3,cell:share=0.01%}": ["value == 2.9879e-4"]
  "unavailability{service:any-copy,method:exact,machines:3,cell:share=0.1%}": ["value == 4.3813e-6"]
  "unavailability{service:majority,method:exact,machines:3,cell:share=0.1%}": ["value == 3.0594e-4"]
  "unavailability{service:any-copy,method:exact,machines:3,cell:share=1%}": ["value == 3.4811e-5"]
  "unavailability{service:majority,method:exact,machines:3,cell:share=1%}": ["value == 3.7740e-4"]
  "unavailability{service:any-copy,method:exact,machines:3,cell:share=10%}": ["value == 3.3887e-4"]
  "unavailability{service:majority,method:exact,machines:3,cell:share=10%}": ["value == 1.0931e-3"]
  "unavailability{service:any-copy,method:exact,machines:5,cell:share=0.01%}": ["value == 2.0263e-7"]
  "unavailability{service:majority,method:exact,machines:5,cell:share=0.01%}": ["value == 1.0646e-5"]
  "unavailability{service:any-copy,method:exact,machines:5,cell:share=0.1%}": ["value == 2.0254e-6"]
  "unavailability{service:majority,method:exact,machines:5,cell:share=0.1%}": ["value == 1.7809e-5"]
  "unavailability{service:any-copy,method:exact,machines:5,cell:share=1%}": ["value == 2.0253e-5"]
  "unavailability{service:majority,method:exact,machines:5,cell:share=1%}": ["value == 8.9426e-5"]
  "unavailability{service:any-copy,method:exact,machines:5,cell:share=10%}": ["value == 2.0244e-4"]
  "unavailability{service:majority,method:exact,machines:5,cell:share=10%}": ["value == 8.0477e-4"]
  "unavailability{service:any-copy,method:is,against:exact}": ["value > 0.9", "value < 1.1"]
  "unavailability{service:majority,method:is,against:exact}": ["value > 0.9", "value < 1.1"]
expect: pass
seeds: 1..5
captions:
  share=0%: no common cause
  share=0.01%: 0.01% common
  share=0.1%: 0.1% common
  share=1%: 1% common
  share=10%: 10% common
