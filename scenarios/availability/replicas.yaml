squall: 2
name: replicas
summary: Measured availability of 1 to 7 Raft nodes under frequent crashes
description: >
  Clusters of 1, 3, 5 and 7 nodes crash and restart independently. MTTF (120 s) and MTTR (12 s) are
  accelerated so that direct simulation sees enough outages. One node is down about 10% of the time.
  A majority is down far less, but leader elections add downtime. The report plots unavailability
  with its 95% confidence interval against two textbook formulas.
labels: {class: availability, tier: nightly}
time: {warmup: 5s, limit: 605s, cpuLimit: 120s, window: 1s}
system:
  model: raft
  nodes: 3
  options: {electionTimeout: 300ms, heartbeatTimeout: 50ms, preVote: true}
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 500us, jitter: 100us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 20/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 50%, updateProportion: 50%}
client:
  count: 20
  deadline: 1s
  timeout: 300ms
  retry: {maxAttempts: 4, backoff: exponential, initialBackoff: 50ms, maxBackoff: 200ms, jitter: full}
faults:
  - {name: crash-and-repair, kind: NodeChaos, action: kill, mode: each, every: {mean: 120s, distribution: exponential}, duration: {mean: 12s, distribution: exponential}, between: [0s, 605s]}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
availability: {window: 1s, up: "success_rate >= 90%"}
thresholds:
  "availability{cell:nodes=1}": ["rate > 84%", "rate < 97%"]
  "availability{cell:nodes=3}": ["rate > 93%"]
  "availability{cell:nodes=7}": ["rate > 96.5%"]
expect: pass
seeds: 1..20
sweep:
  system.nodes: [1, 3, 5, 7]
