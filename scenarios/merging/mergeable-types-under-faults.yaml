squall: 2
name: mergeable-types-under-faults
formerName: each-type
summary: Seven mergeable data types converge under random faults
description: >
  Four nodes respond locally and merge, through a 4 s partition and random crashes, power losses and
  network faults. For every data type, replicas converge and no acknowledged update is lost,
  duplicated or resurrected. Power loss is harmless because files and directories are synced. With
  git's defaults (`--set system.options.fsync=default --set system.options.syncNames=false`),
  acknowledged updates are lost.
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
seeds: 1..200
