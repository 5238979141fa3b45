squall: 2
name: eleven-nines
summary: Three independent content-addressed sites reach eleven nines
description: >
  Can three ordinary sites beat one excellent site? Yes, if any of them can serve and they fail
  independently. Sites with two, four and five nines together reach about eleven nines, against
  seven for the single site. One shared outage of 1 h in 11 years leaves only five.
labels: {class: availability, tier: nightly}
time: {warmup: 500ms, limit: 5s, cpuLimit: 60s, window: 1s}
system:
  model: content
  nodes: 3
  options: {warm: 16, levels: 2, pointerLife: 1h}
network:
  default: {latency: 1ms, order: fifo}
load:
  reads: {rate: 20/s, workload: {recordCount: 16, readProportion: 100%, updateProportion: 0%}}
client:
  count: 5
  deadline: 300ms
  timeout: 50ms
  route: random
  retry: {maxAttempts: 30, backoff: fixed, initialBackoff: 5ms, maxBackoff: 5ms, elsewhere: true}
availability:
  up: "success_rate >= 99%"
  each: []
  services: []
  groups: []
  estimator: decompose
  episodes: {settle: 500ms, phase: 500ms, window: 250ms, pilot: 4, count: 10000}
sweep:
  system.nodes: [3, 1, 3]
  availability.each:
    - &places
      - {life: {mean: 396d}, repair: {mean: 4d}}
      - {life: {mean: 9999h}, repair: {mean: 1h}}
      - {life: {mean: 99999h}, repair: {mean: 1h}}
    - [{life: {mean: 9999999m}, repair: {mean: 1m}}]
    - *places
  availability.groups: [[], [], {name: shared, count: 1, life: {mean: 99999h}, repair: {mean: 1h}}]
  availability.services:
    - [{name: three-places, needed: any}]
    - [{name: one-place, needed: any}]
    - [{name: something-in-common, needed: any}]
  availability.episodes.count: [10000, 100, 100]
  thresholds:
    - "unavailability{service:three-places}": ["value > 0.99e-11", "value < 2.5e-11 @ 95%"]
    - "unavailability{service:one-place}": ["value > 0.9e-7", "value < 1.2e-7 @ 95%"]
    - "unavailability{service:something-in-common}": ["value > 0.99e-5", "value < 1.02e-5 @ 95%"]
zip: {stories: [thresholds, system.nodes, availability.each, availability.groups, availability.services, availability.episodes.count]}
expect: pass
seeds: 1..2
