extends: base/store.yaml
squall: 2
name: unsent-forgotten
description: >
  Planted: a store that starts again takes its newest revision for what all who watch were told. What was committed just before it died
  is told to nobody.
labels: {plant: unsent-forgotten, check: model.always}
system:
  model: tree
  nodes: 3
  options: {type: log}
network:
  default: {latency: 20ms}
load:
  steady:
    rate: 100/s
    workload: {type: list-append}
client: {retry: {maxAttempts: 1}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n1}, every: 1s, duration: 200ms, everyFrom: end}
checks:
  - always: {invariant: tree.watch-told}
expect: {violated: [tree.watch-told]}
seeds: 1..5
