squall: 2
name: bench-raft-sqlite
description: Three nodes of libraft with SQLite as fast as they go, 64 closed-loop clients, all white-box checkers on.
time: {warmup: 1s, limit: 4s, cpuLimit: 600s, window: 1s}
system: {model: raft-sqlite, nodes: 3}
network:
  default: {latency: 100us, jitter: 20us, distribution: exponential, order: fifo, transport: datagram}
disk:
  default: {fsync: 100us, directory: strict}
load:
  writers:
    executor: constant-vus
    vus: 64
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%}
client: {count: 64, deadline: 5s, timeout: 1s, retry: {maxAttempts: 5, backoff: fixed, initialBackoff: 50ms}, callers: 1, lateAnswers: accept}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: state-machine-agreement}
expect: pass
seeds: "1"
