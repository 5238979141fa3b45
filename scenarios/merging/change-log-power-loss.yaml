squall: 2
name: change-log-power-loss
formerName: log-of-changes
summary: Views built from synced change logs survive crashes and power loss
description: >
  Do views that are built from change logs survive crashes and power loss? With fsync before each
  response, registers, counters, sets, logs and queues all end with the correct value. Without
  fsync, the counter loses its last increments.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 12s}
system: {model: living, nodes: 4, options: {interval: 200ms}}
client: {route: random, timeout: 500ms, deadline: 5s, retry: {maxAttempts: 5}}
load:
  all: {rate: 40/s, arrivals: poisson, workload: {recordCount: 10, updateProportion: 60%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, every: 1300ms, duration: 200ms}
  - {name: dark, kind: NodeChaos, action: power-loss, mode: one, every: 2700ms, duration: 300ms}
  - {name: cut, kind: NetworkChaos, action: partition, mode: one, every: 3100ms, duration: 400ms}
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, at: 8s, duration: 500ms}
checks:
  - always: convergence
  - always: causal-delivery
  - always: sound-by-type
  - always: {invariant: living.view-is-fold}
sweep:
  system.options.type: [register, counter, set, log, queue, counter]
  load.all.workload.type: [register, counter, members, log, queue, counter]
  system.options.storage: [synced, synced, synced, synced, synced, written]
zip: {type: [system.options.type, load.all.workload.type, system.options.storage]}
captions:
  options.type=register workload.type=register: register
  options.type=counter workload.type=counter: counter
  options.type=log workload.type=log: log
  options.type=queue workload.type=queue: queue
  options.type=set workload.type=members: set
  storage=synced: fsync
  storage=written: no fsync
expect: {violated: [sound-by-type], cells: [storage=written]}
seeds: 1..4
