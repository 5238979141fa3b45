# The client needs 150 ms to leave a stopped node. Episodes that start with that node down wait only 100 ms.
squall: 2
name: discarded-episodes
time: {warmup: 100ms, limit: 2s}
system: {model: server, nodes: 3}
load: {steady: {executor: constant-arrival-rate, rate: 100/s}}
client: {timeout: 150ms, deadline: 150ms, route: leader, callers: 1}
availability:
  mttf: 90d
  mttr: 1s
  services: [{name: reads, needed: any}]
  estimator: decompose
  episodes: {settle: 100ms, phase: 10ms, window: 2s, pilot: 0, count: 30}
thresholds:
  "downtime{service:reads}": ["value < 2s"]
seeds: 1
