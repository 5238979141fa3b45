squall: 2
name: highest
description: >
  4 nodes store high scores during a network partition. With registers, scores written on both sides
  conflict. With a custom type that keeps the higher value, there are no conflicts.
labels: {class: merging}
time: {warmup: 1s, limit: 10s}
system: {model: ./highest.so, nodes: 4}
client: {route: random, timeout: 1s, deadline: 1s}
load:
  scores: {rate: 40/s, workload: {recordCount: 10}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, shape: halves, mode: all, at: 3s, duration: 3s}
checks:
  - always: convergence
  - always: sound-by-type
  - always: model.always
sweep:
  system.options.type: [register, highest]
thresholds:
  "counter{name:branch.conflicts,cell:type=register}": ["count > 10"]
  "counter{name:branch.conflicts,cell:type=highest}": ["count < 0.1"]
seeds: 1..3
