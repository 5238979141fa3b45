squall: 2
name: false-acknowledgement
summary: libraft 0.15.0 commits entries that a majority has not stored
description: >
  Does libraft 0.15.0 commit only entries that a majority has stored? No. A follower reports its
  last stored index even if its log ends in stale entries, and the leader counts those as
  replicated. The check compares each commit with the simulated disks. Later versions have a fix.
  The scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 2s, limit: 60s, cpuLimit: 60s, window: 100ms}
system:
  model: raft
  nodes: 3
  options: {snapshotThreshold: 512, snapshotTrailing: 256}
network:
  default: {latency: 1ms, jitter: 1ms, distribution: exponential, order: fifo}
disk:
  default: {fsync: {latency: 2ms, p99: 20ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 100/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%}
client:
  count: 20
  deadline: 5s
  timeout: 1s
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
faults:
  - {name: crashes, kind: NodeChaos, action: kill, mode: one, every: {mean: 4s, distribution: exponential}, duration: 1s, between: [3s, 50s]}
  - {name: split, kind: NetworkChaos, action: partition, mode: one, every: {mean: 4s, distribution: exponential}, duration: 2s, between: [3s, 50s]}
  - {name: slow-disk, kind: IOChaos, action: latency, mode: one, methods: [fsync], delay: {latency: 500ms}, percent: 50%, every: {mean: 4s, distribution: exponential}, duration: 2s, between: [3s, 50s]}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.committed-durable}
expect: {violated: [raft.committed-durable], library: "libraft 0.15.0"}
seeds: 1..100
