squall: 2
name: election-storm-sweep
formerName: election-storm-region
summary: Raft election storms by timeout, burst length and fsync latency
description: >
  Which write bursts start a lasting Raft election storm? This sweeps election-storm with unlimited
  retries. A burst of 8 s does so with either election timeout. After 4 s the cluster recovers, but
  slower disks and the longer timeout delay that by minutes. With a p99 fsync latency of 4 s, the
  cluster fails even without a burst. A storm's backlog needs about 5 GB of memory per job.
labels: {class: metastable, tier: soak}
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
    client: {retry: {maxAttempts: unlimited}}
client:
  count: 100
  deadline: none
  timeout: 2s
  retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
  - sometimes: {probe: raft.leader-changed}
metastability: {trigger: burst, probe: {kind: retries-off, for: 200s}}
expect:
  verdicts:
    metastable: [duration=8s p99=20ms, duration=8s p99=200ms]
    unstable: [p99=4s]
    stable: all
  library: "libraft 0.15.0"
seeds: 1..2
sweep:
  system.options.electionTimeout: [1s, 5s]
  load.burst.duration: [4s, 8s]
  disk.default.fsync.p99: [20ms, 200ms, 4s]
