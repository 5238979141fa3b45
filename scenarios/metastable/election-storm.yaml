squall: 2
name: election-storm
summary: A write burst on slow disks starts a lasting Raft election storm
description: >
  Does a Raft cluster recover from a write burst on slow disks? Votes wait behind log writes, so
  elections time out. With 3 attempts per request, it recovers. With unlimited retries, it stays
  down until retries are turned off. A longer election timeout does not help. Source: etcd issue
  10902.
labels: {class: metastable, tier: pr}
time: {warmup: 6s, limit: 60s, cpuLimit: 120s, window: 500ms}
system:
  model: raft
  nodes: 3
  options: {electionTimeout: 1s, heartbeatTimeout: 100ms, reads: log}
  host: {cores: 1, queue: {limit: 20000}, cpu: {perMessage: 20us, perOperation: 20us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 10ms, p99: 20ms}, writeBandwidth: 1.25MB/s}
load:
  steady:
    executor: constant-arrival-rate
    startTime: 4s
    rate: 10/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%, valueSize: 1KiB}
  burst:
    executor: constant-arrival-rate
    startTime: 12s
    duration: 8s
    rate: 375/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%, valueSize: 4KiB}
client:
  count: 100
  deadline: none
  timeout: 2s
  retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
  - sometimes: {probe: raft.leader-changed}
metastability: {trigger: burst, probe: {kind: retries-off, for: 200s}, within: 30s}
expect: {verdicts: {metastable: [maxAttempts=unlimited], stable: all}}
seeds: 1..4
sweep:
  system.options.electionTimeout: [1s, 5s]
  load.burst.client.retry.maxAttempts: [3, unlimited]
