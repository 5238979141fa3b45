squall: 2
name: disk-error
summary: libraft 0.15.0 crashes with a use-after-free on a disk error (EIO)
description: >
  Does libraft 0.15.0 survive a failed write to its log? No. After EIO it uses freed memory, and the
  process crashes. Some runs first commit an entry that a majority has not stored. The scenario is
  skipped with other versions.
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
  - {name: disk-error, kind: IOChaos, action: fault, mode: all, methods: [write, fsync], errno: EIO, percent: 0.1%, between: [3s, 50s], every: 1s, duration: forever}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.committed-durable}
expect: {violated: ["crash:SIGSEGV", "crash:SIGABRT", raft.committed-durable], library: "libraft 0.15.0"}
seeds: 1..100
