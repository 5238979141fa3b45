squall: 2
name: sync-off
summary: SQLite with synchronous=OFF loses writes in a power loss
description: >
  Does SQLite with `synchronous=OFF` survive a power loss? No. It acknowledges writes before they
  reach the disk, so they are lost or the database is corrupted. To prevent this, set
  `system.options.synchronous` to `full` and `system.options.journal` to `wal`.
labels: {class: storage, tier: pr, recommended: "yes"}
time: {warmup: 1s, limit: 12s, window: 100ms}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: delete, synchronous: "off"}
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, order: fifo}
disk:
  default: {read: 80us, fsync: {latency: 800us, p99: 4ms}, sector: 512B}
load:
  writes:
    executor: constant-arrival-rate
    rate: 100/s
    arrivals: poisson
    workload: {recordCount: 50, requestDistribution: uniform, readProportion: 20%, updateProportion: 80%}
client:
  count: 10
  deadline: 5s
  timeout: 1s
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 500ms, jitter: full}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, at: 6s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
  - always: {consistency: linearizable}
expect: {violated: [no-lost-acked-write, sqlite.integrity, linearizable]}
seeds: 1..20
