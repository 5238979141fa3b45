squall: 2
name: replicas
summary: Measured availability of 1 to 7 Raft nodes under frequent crashes
description: >
  How available are 1, 3, 5 and 7 Raft nodes that crash every 2 min? The crashes are this frequent
  so that a direct simulation sees enough outages. One node is available 84% to 97% of the time, and
  7 nodes over 96.5%. Leader elections cause downtime at any size.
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
captions:
  nodes=1: 1 node
  nodes=3: 3 nodes
  nodes=5: 5 nodes
  nodes=7: 7 nodes
