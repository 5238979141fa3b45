squall: 2
name: retries-without-sessions
summary: Retries without deduplication apply a write twice
description: >
  The network drops 2% of messages between clients and the store. A client that times out cannot
  know whether the request or the response was lost, and retries. A store that remembers the last
  operation of each session applies it once. A store without sessions appends the element twice,
  which violates even read uncommitted.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 10s, window: 100ms}
system: {model: raft-sqlite, nodes: 3}
network:
  clients: {latency: 1ms, loss: 2%}
load:
  transactions: {rate: 100/s, workload: {type: list-append}}
client: {count: 50, deadline: 2s, timeout: 100ms, retry: {maxAttempts: 5}}
checks:
  - always: {consistency: read-uncommitted}
sweep:
  system.options.sessions: [true, false]
  system.model: [raft-sqlite, primary-backup]
expect: {violated: [read-uncommitted], cells: [sessions=false]}
seeds: 1..10
