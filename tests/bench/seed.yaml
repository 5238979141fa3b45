squall: 2
name: bench-seed
description: Ten simulated seconds of the replicated SQL store whose leader is killed; one seed after the other.
time: {warmup: 2s, limit: 10s, cpuLimit: 60s, window: 100ms}
system: {model: raft-sqlite, nodes: 3}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo, transport: datagram}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}, directory: strict}
load:
  steady:
    executor: constant-arrival-rate
    rate: 50/s
    arrivals: poisson
    workload: {recordCount: 200, requestDistribution: zipfian, readProportion: 50%, updateProportion: 50%, scrambled: false}
client: {count: 10, deadline: 5s, timeout: 1s, retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}, callers: 1, lateAnswers: accept}
faults:
  - {name: leader-kill, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 4s, duration: 2s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
  - always: {consistency: linearizable}
expect: pass
seeds: 1..100
