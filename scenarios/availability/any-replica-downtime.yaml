squall: 2
name: any-replica-downtime
formerName: the-talk
summary: Downtime per year when any one of 1 to 10 replicas suffices
description: >
  How much downtime remains if any one replica can serve? Each machine is up 99% of the time, and
  fails independently. One is down for 88 h per year, two for 53 min and three for 32 s. Each
  further replica divides the downtime by 100.
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services:
    - {name: any-copy, needed: any}
  estimator: exact
sweep:
  system.nodes: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
  availability.estimator: [exact, is, restart]
thresholds:
  "downtime{service:any-copy,method:exact,machines:1}": ["value == 87.66h"]
  "downtime{service:any-copy,method:exact,machines:2}": ["value == 52.60min"]
  "downtime{service:any-copy,method:exact,machines:3}": ["value == 31.56s"]
  "downtime{service:any-copy,method:exact,machines:4}": ["value == 315.6ms"]
  "downtime{service:any-copy,method:exact,machines:5}": ["value == 3.156ms"]
  "downtime{service:any-copy,method:exact,machines:6}": ["value == 31.56us"]
  "downtime{service:any-copy,method:exact,machines:7}": ["value == 315.6ns"]
  "downtime{service:any-copy,method:exact,machines:8}": ["value == 3.156ns"]
  "downtime{service:any-copy,method:exact,machines:9}": ["value == 31.56ps"]
  "downtime{service:any-copy,method:exact,machines:10}": ["value == 315.6fs"]
  "unavailability{service:any-copy,method:is,against:exact}": ["value > 0.97 @ 95%", "value < 1.03 @ 95%"]
  "unavailability{service:any-copy,method:restart,against:exact}": ["value > 0.6", "value < 1.4"]
expect: pass
seeds: 1..40
