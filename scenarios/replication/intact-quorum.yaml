squall: 2
name: intact-quorum
summary: Raft under random faults on a minority of nodes, 10,000 seeds
description: >
  Does Raft keep its writes while a majority stays healthy? Each seed injects random faults into 2
  of 5 replicas. No acknowledged write is lost. `make soak` runs all 10,000 seeds, since a few give
  little evidence.
labels: {class: replication, tier: soak}
time: {warmup: 2s, limit: 40s, cpuLimit: 60s, window: 100ms}
system:
  model: raft-sqlite
  nodes: 5
  options: {preVote: true}
load:
  steady: {rate: 50/s, arrivals: poisson, workload: {recordCount: 200, readProportion: 50%, updateProportion: 50%}}
client:
  count: 10
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
swarm: {faults: [kill, pause, power-loss, partition, clog, delay, loss, duplicate, disk-latency, suspend], quorum: true, between: [3s, 15s]}
checks:
  - always: {invariant: raft.*}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
  - always: {consistency: linearizable}
knownDefects:
  - {check: raft.commit-current-term, library: "libraft 0.15.0", reason: "entries of an older term are committed by counting replicas (defects/figure-8)"}
  - {check: raft.committed-durable, library: "libraft 0.15.0", reason: "a follower acknowledges its last stored index even when its tail is stale (defects/false-acknowledgement)"}
  - {check: raft.leader-completeness, library: "libraft 0.15.0", reason: "follows from the false acknowledgement"}
  - {check: state-machine-agreement, library: "libraft 0.15.0", reason: "follows from the false acknowledgement"}
seeds: 1..10000
