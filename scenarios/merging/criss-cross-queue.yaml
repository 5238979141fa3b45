squall: 2
name: criss-cross-queue
summary: A mergeable queue delivers elements twice to workers on any node
description: >
  Does a mergeable queue deliver each element once? Not if workers use different nodes, since two
  can take an element before the nodes merge. With a merge every second, over 40% of deliveries are
  repeats. With one every 100 ms, 10% to 30% are. If all workers use one node, next to none is.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 14s}
system: {model: branch, nodes: 4, options: {type: queue}}
client: {route: random, timeout: 1s, deadline: 1s}
load:
  producers: {rate: 20/s, workload: {type: queue, recordCount: 4, updateProportion: 100%}}
  workers: {rate: 25/s, workload: {type: queue, recordCount: 4, updateProportion: 0%}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, shape: halves, mode: all, at: 5s, duration: 3s}
checks:
  - always: convergence
  - always: sound-by-type
  - sometimes: {probe: branch.criss-cross}
sweep:
  system.options.interval: [1s, 100ms, 1s]
  workers=load.workers.client.route: [random, random, first]
zip: {workers: [system.options.interval, load.workers.client.route]}
thresholds:
  "gauge{name:client.taken-again,cell:interval=1s workers=random}": ["avg > 0.4"]
  "gauge{name:client.taken-again,cell:interval=100ms}": ["avg > 0.1", "avg < 0.3"]
  "gauge{name:client.taken-again,cell:workers=first}": ["avg < 0.001"]
captions:
  interval=1s workers=random: any node, merges every 1 s
  interval=100ms workers=random: any node, merges every 100 ms
  interval=1s workers=first: all workers on one node
  client.taken-again: share of repeated deliveries
seeds: 1..2
