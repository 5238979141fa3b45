squall: 2
name: hello-raft
summary: A five-node SQLite and Raft cluster without faults; start here
description: >
  Does a replicated SQL store work when nothing fails? Five nodes run unmodified libraft and SQLite,
  and clients read and update. No write is lost, and the history is linearizable. Read this file
  first: it is a minimal complete scenario.
labels: {class: start, tier: pr, recommended: "yes"}
time: {warmup: 2s, limit: 12s, window: 100ms}
system:
  model: raft-sqlite
  nodes: 5
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: poisson
    workload: {recordCount: 500, requestDistribution: zipfian, scrambled: false, readProportion: 50%, updateProportion: 50%}
client:
  count: 20
  deadline: 5s
  timeout: 1s
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
expect: pass
seeds: 1..10
