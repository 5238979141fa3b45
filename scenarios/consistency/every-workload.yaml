squall: 2
name: every-workload
summary: "Eight workloads on Raft: retries need sessions to be linearizable"
description: >
  Which operations break if a retry is applied twice? Eight workloads run on Raft while messages are
  lost and clients retry. With sessions, which deduplicate retries, every history is linearizable.
  Without them, compare-and-set, lists, counters, queues and logs are not.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 8s}
system: {model: raft-sqlite, nodes: 3}
network:
  clients: {latency: 1ms, loss: 2%}
load:
  clients: {rate: 50/s, workload: {type: register}}
client: {count: 50, deadline: none, timeout: 100ms, retry: {maxAttempts: 100, backoff: exponential, initialBackoff: 50ms}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {role: leader}, at: 4s, duration: 1s}
checks:
  - always: {invariant: linearizable}
sweep:
  system.options.sessions: [true, false]
  load.clients.workload.type: [register, compare-and-set, append, set, counter, queue, log, unique-ids]
expect:
  violated: [linearizable]
  cells:
    - sessions=false type=compare-and-set
    - sessions=false type=append
    - sessions=false type=counter
    - sessions=false type=queue
    - sessions=false type=log
seeds: 1..3
captions:
  sessions=true: sessions
  sessions=false: no sessions
  type=register: register
  type=compare-and-set: compare-and-set
  type=set: set
  type=counter: counter
  type=queue: queue
  type=log: log
  type=append: list
  type=unique-ids: unique IDs
