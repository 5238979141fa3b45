squall: 2
name: mergeable-types-under-faults
formerName: each-type
summary: Seven mergeable data types converge under random faults
description: >
  Do mergeable data types end with the correct value despite random faults? Four nodes respond
  locally and merge later, through partitions, crashes and power losses. All seven types converge,
  and no run loses, duplicates or resurrects an update.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 15s}
system:
  model: branch
  nodes: 4
  options: {interval: 500ms, fsync: committed, syncNames: true}
client: {route: random, timeout: 1s, deadline: 1s}
load:
  all: {rate: 20/s, workload: {recordCount: 8, updateProportion: 60%}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, shape: halves, mode: all, at: 4s, duration: 4s, swarm: false}
swarm: {faults: [kill, pause, power-loss, partition, delay, loss, duplicate], between: [2s, 14s]}
checks:
  - always: convergence
  - always: sound-by-type
  - always: model.always
  - sometimes: {probe: branch.criss-cross}
thresholds:
  violations: ["rate <= 0%"]
  success: ["rate > 90%"]
sweep:
  type=system.options.type: [register, counter, set, log, queue, rope, tree]
  load.all.workload.type: [register, counter, members, log, queue, text, mixed]
zip: {type: [system.options.type, load.all.workload.type]}
captions:
  type=register workload.type=register: register
  type=counter workload.type=counter: counter
  type=log workload.type=log: log
  type=queue workload.type=queue: queue
  type=set workload.type=members: set
  type=rope workload.type=text: rope
  type=tree workload.type=mixed: tree
  violations: share of runs with a failed check
  success: success rate
seeds: 1..200
