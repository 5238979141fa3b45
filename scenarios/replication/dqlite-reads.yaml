squall: 2
name: dqlite-reads
summary: dqlite-style local reads are stale after the leader is suspended
description: >
  Are local reads on the leader safe, as dqlite 1.11 does them? No. A leader is suspended for 5 s,
  and then serves stale reads until it learns of its successor. These reads miss acknowledged
  writes, although the replicas have them. With a barrier before each query, all reads are
  correct.
labels: {class: replication, tier: pr}
time: {warmup: 1s, limit: 20s, window: 100ms}
system: {model: raft-dqlite, nodes: 3}
network: {default: {transport: tcp}, clients: {transport: tcp}}
load:
  web: {rate: 200/s, workload: {recordCount: 10, requestDistribution: uniform, readProportion: 70%, updateProportion: 30%}}
client:
  count: 20
  route: round-robin
  deadline: 2s
  timeout: 300ms
  retry: {maxAttempts: 6, backoff: exponential, initialBackoff: 20ms, maxBackoff: 200ms, jitter: full}
faults:
  - {name: killed, kind: NodeChaos, action: kill, selector: {role: leader}, at: 3s, duration: 2s}
  - {name: asleep, kind: NodeChaos, action: suspend, selector: {role: leader}, at: 7s, duration: 5s}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: sqlite.integrity}
  - sometimes: {probe: raft-dqlite.checkpoint}
sweep:
  system.options.localReads: [false, true]
expect: {violated: [linearizable, no-lost-acked-write], cells: [localReads=true]}
seeds: 1..10
captions:
  localReads=false: barrier per query
  localReads=true: local reads
