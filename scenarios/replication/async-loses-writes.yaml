squall: 2
name: async-loses-writes
summary: Asynchronous replication loses acknowledged writes on failover
description: >
  Does asynchronous replication lose writes on failover? Yes. A primary acknowledges writes before
  its 2 backups have them, and then loses power. A backup takes over without the latest writes.
  acks-all is the synchronous counterpart.
labels: {class: replication, tier: pr, recommended: "yes"}
time: {warmup: 1s, limit: 20s, window: 100ms}
system:
  model: primary-backup
  nodes: 3
  options: {acks: async}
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
expect: {violated: [no-lost-acked-write, linearizable]}
seeds: 1..20
