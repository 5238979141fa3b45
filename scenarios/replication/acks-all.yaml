squall: 2
name: acks-all
summary: Synchronous replication loses no writes, but stalls without one node
description: >
  Does synchronous replication keep writes when the primary fails? The primary acknowledges a write
  only when all backups have it, and then loses power. No acknowledged write is lost. The price is
  that requests fail until the node is back. async-loses-writes is the asynchronous counterpart.
labels: {class: replication, tier: pr}
time: {warmup: 1s, limit: 20s, window: 100ms}
system:
  model: primary-backup
  nodes: 3
  options: {acks: all}
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 5ms, jitter: 2ms, distribution: exponential, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  writes:
    executor: constant-arrival-rate
    rate: 300/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: uniform, readProportion: 20%, updateProportion: 80%}
client:
  count: 20
  deadline: 4s
  timeout: 1s
  retry: {maxAttempts: 4, backoff: exponential, initialBackoff: 50ms, maxBackoff: 500ms, jitter: full}
faults:
  - {name: primary-dies, kind: NodeChaos, action: power-loss, mode: one, selector: {role: leader}, at: 6s, duration: 6s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
expect: pass
seeds: 1..20
