squall: 2
name: crdt-confluence
formerName: any-order
summary: Monotonic queries need no coordination; others depend on order
description: >
  Which queries need coordination? Three nodes receive the same updates in different orders. A total
  and the set of nodes that have reported only grow, so the order does not matter (the CALM
  theorem). The set of missing nodes and the last writer depend on the order, so they need
  coordination.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 9s}
system: {model: crdt, nodes: 3, options: {interval: 300ms}}
client: {count: 3, route: random, timeout: 1s}
load:
  all: {rate: 20/s, workload: {recordCount: 4, updateProportion: 50%}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: one, at: 3s, duration: 3s}
checks:
  - always: confluence
sweep:
  labels.question: [how much in all, who has reported, who has not yet, who was last]
  system.options.type: [counter, grow-only-set, set, last-writer]
  load.all.workload.type: [counter, set, members, register]
zip: {question: [labels.question, system.options.type, load.all.workload.type]}
expect: {violated: [confluence], cells: [who has not yet, who was last]}
seeds: 1..5
captions:
  question=how much in all: total count
  question=who has reported: set of nodes that reported
  question=who has not yet: set of missing nodes
  question=who was last: last writer
