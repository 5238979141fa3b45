squall: 2
name: retries-without-sessions
summary: Retries without deduplication apply a write twice
description: >
  What happens if a client retries a write whose response was lost? A store without sessions applies
  it twice, which violates even read uncommitted. A store that remembers the last operation of each
  session applies it once. This holds for Raft and for primary-backup.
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
captions:
  sessions=true: sessions
  sessions=false: no sessions
  model=raft-sqlite: Raft
  model=primary-backup: primary-backup
