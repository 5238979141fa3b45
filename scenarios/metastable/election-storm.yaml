squall: 2
name: election-storm
description: >
  An election storm on the real libraft with slow disks, after etcd's issue 10902: heartbeats of 100 ms, an election time-out
  of one second, a burst of writes, and elections that go on when the writes have stopped. Here the steady load is
  ten writes of 1 KiB a second, and the burst 375 of 4 KiB for eight seconds, which the disks (1.25 MB/s, syncs of 10 to
  20 ms) cannot take. A node that has to store its term and vote waits behind the log that the disk is busy with, so
  terms go by before a leader is elected; each new leader sends its log again, and clients whose writes were
  not answered in two seconds propose them anew. With three tries it comes back within some ten seconds. With tries
  without end the same burst never ends: a new leader every twenty seconds for as long as one looks (terms 4, 6, 9, 12,
  15, 17 in the first two minutes; `squall replay` with `--arm doubled --trace text`, lines `leader`), and goodput at zero.
  A while without retries ends the elections for good: metastable, and not by libraft alone, which does come back.
  What etcd recommends is the other row: with an election time-out of five seconds there is one election instead of six.
  That saves the leader, and not the clients who try without end: what they ask for is written, for the third time, when
  they have hung up, and they ask again. Where this ends: election-storm-region.yaml.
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
expect: {verdicts: {metastable: [maxAttempts=unlimited], stable: all}, library: "libraft 0.15.0"}
seeds: 1..4
sweep:
  system.options.electionTimeout: [1s, 5s]
  load.burst.client.retry.maxAttempts: [3, unlimited]
