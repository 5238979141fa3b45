squall: 2
name: crdt-counter-power-loss
formerName: blackout
summary: CRDT counters lose increments in a power loss without fsync
description: >
  Five nodes count locally and gossip every 200 ms. Then all lose power. In-memory counters are
  lost. On disk without fsync, the latest increments can be lost. With fsync before each response,
  nothing is lost. A node restarts from its disk under a new identity, so its new increments are
  never mistaken for earlier ones.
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
