squall: 2
name: libraft-commit-stall
summary: libraft 0.15.0 stops committing after a load spike with retries
description: >
  Does libraft 0.15.0 recover from a load spike of 3 s? It commits nothing while entries arrive
  faster than one round trip. With unlimited retries, that state lasts until retries are turned off.
  With 3 attempts per request, it recovers. The default, `groupCommit: true`, avoids the stall.
labels: {class: metastable, tier: pr, flagship: "yes"}
time: {warmup: 6s, limit: 60s, cpuLimit: 120s, window: 500ms}
system:
  model: raft
  nodes: 3
  options: {electionTimeout: 3s, heartbeatTimeout: 500ms, reads: log, groupCommit: false}
  host: {cores: 4}
network:
  default: {latency: 30ms, order: fifo}
  clients: {latency: 1ms, order: fifo}
disk:
  default: {fsync: {latency: 500us, p99: 2ms}}
load:
  steady:
    executor: constant-arrival-rate
    startTime: 5s
    rate: 20/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%}
  spike:
    executor: constant-arrival-rate
    startTime: 15s
    duration: 3s
    rate: 180/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%}
client:
  count: 50
  deadline: none
  timeout: 1s
  retry: {maxAttempts: unlimited, backoff: fixed, initialBackoff: 1ms, maxBackoff: 1ms, jitter: none}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
metastability: {trigger: spike, probe: {kind: retries-off, for: 30s}, within: 30s}
expect: {verdicts: {metastable: [maxAttempts=unlimited], stable: all}, library: "libraft 0.15.0"}
seeds: 1..10
sweep:
  client.retry.maxAttempts: [unlimited, 3]
captions:
  maxAttempts=unlimited: unlimited retries
  maxAttempts=3: 3 attempts
