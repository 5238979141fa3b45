squall: 2
name: redis-appendfsync
summary: Redis with appendfsync everysec loses writes in a power loss
description: >
  Does Redis keep acknowledged writes in a power loss? An unmodified redis-server with an
  append-only file loses power. With `appendfsync always`, every write survives. With `everysec`,
  the latest writes are lost, and Redis can fail to restart.
labels: {class: storage, tier: pr, recommended: "yes"}
time: {warmup: 1s, limit: 7s, window: 100ms}
system:
  model: process
  nodes: 1
  options:
    command: [redis-server, --save, "", --protected-mode, "no", --appendonly, "yes"]
load:
  writes: {rate: 100/s, workload: {recordCount: 50, updateProportion: 80%}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 4s, duration: 1s}
sweep:
  system.options.arguments: [{n1: [--appendfsync, always]}, {n1: [--appendfsync, everysec]}]
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.runs}
expect: {violated: [no-lost-acked-write, process.runs], cells: ["arguments=#2"]}
seeds: 1..10
captions:
  "arguments=#1:n1": appendfsync always
  "arguments=#2:n1": appendfsync everysec
