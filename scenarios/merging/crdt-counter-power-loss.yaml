squall: 2
name: crdt-counter-power-loss
formerName: blackout
summary: CRDT counters lose increments in a power loss without fsync
description: >
  Does a CRDT counter survive if all nodes lose power? Only with fsync before each response.
  Counters in memory are lost, and counters on disk without fsync can lose their latest increments.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 10s}
system: {model: crdt, nodes: 5, options: {type: counter, interval: 200ms}}
client: {route: random, timeout: 1s, retry: {maxAttempts: 1}}
load:
  clients: {rate: 100/s, workload: {type: counter, recordCount: 20}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, at: 5s, duration: 1s}
checks:
  - always: convergence
  - always: sound-by-type
sweep: {system.options.storage: [memory, written, synced]}
expect: {violated: [sound-by-type], cells: [storage=memory, storage=written]}
seeds: 1..5
captions:
  storage=memory: memory only
  storage=written: disk without fsync
  storage=synced: disk with fsync
