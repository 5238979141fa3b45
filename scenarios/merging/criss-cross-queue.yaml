squall: 2
name: criss-cross-queue
summary: A mergeable queue delivers elements twice to workers on any node
description: >
  Four nodes merge continuously, which creates criss-cross histories. The merges never lose or
  duplicate an element. But workers on different nodes can take the same element before a merge.
  More frequent merges make that rarer. Producers can use any node. If all workers use one node, no
  element is delivered twice, and a partition only delays elements from other nodes.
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
  client.taken-again: fraction of elements taken again
seeds: 1..2
