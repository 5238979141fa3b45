squall: 2
name: power-loss
summary: A Raft cluster keeps acknowledged writes when all nodes lose power
description: >
  Does a Raft cluster keep its writes if all nodes lose power at once? Five nodes lose power
  repeatedly during commits, and unsynced data is lost or torn. No acknowledged write is lost,
  because the Raft log is synced before each response.
labels: {class: storage, tier: pr}
time: {warmup: 2s, limit: 40s, window: 100ms}
system:
  model: raft-sqlite
  nodes: 5
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {read: 80us, fsync: {latency: 800us, p99: 4ms}, sector: 512B}
load:
  writes:
    executor: constant-arrival-rate
    rate: 100/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: uniform, readProportion: 20%, updateProportion: 80%}
client:
  count: 20
  deadline: 5s
  timeout: 1s
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 8s, distribution: exponential}, between: [5s, 28s], duration: 1s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
  - always: {consistency: linearizable}
expect: pass
seeds: 1..30
