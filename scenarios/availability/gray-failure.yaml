squall: 2
name: gray-failure
summary: "Gray failure: small health checks pass while large requests fail"
description: >
  Do health checks notice a slow network? Small checks still pass while the users' large requests
  fail. The monitor then misses an outage for about 30% of the run. With checks as large as the
  requests, that falls below 10%. Source: Huang et al., "Gray Failure" (HotOS 2017).
labels: {class: availability, tier: pr}
time: {warmup: 5s, limit: 65s, window: 100ms}
system: {model: raft-sqlite, nodes: 3}
network:
  default: {latency: 500us, bandwidth: 1gbit, order: fifo}
  queue: {limit: 5}
load:
  users:
    executor: constant-arrival-rate
    rate: 40/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: uniform, readProportion: 20%, updateProportion: 80%, valueSize: 16KiB}
  monitor:
    executor: constant-arrival-rate
    rate: 5/s
    arrivals: uniform
    workload: {recordCount: 1, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%, valueSize: 100B}
    client: {callers: 1}
client: {count: 20, timeout: 1s, deadline: 1s, retry: {preset: none}}
faults:
  - {name: majority-dead, kind: NodeChaos, action: kill, mode: majority, at: 10s, duration: 10s}
  - {name: uplink-1, kind: NetworkChaos, action: bandwidth, mode: all, selector: {node: n1}, target: {node: n1}, clients: true, bandwidth: 400kbit, at: 35s, duration: 15s, direction: both}
  - {name: uplink-2, kind: NetworkChaos, action: bandwidth, mode: all, selector: {node: n2}, target: {node: n2}, clients: true, bandwidth: 400kbit, at: 35s, duration: 15s, direction: both}
  - {name: uplink-3, kind: NetworkChaos, action: bandwidth, mode: all, selector: {node: n3}, target: {node: n3}, clients: true, bandwidth: 400kbit, at: 35s, duration: 15s, direction: both}
availability:
  window: 1s
  up: success_rate >= 90%
  detector: {load: monitor, failures: 3}
thresholds:
  "gray{cell:valueSize=100B}": ["min > 27%", "max < 32%"]
  "gray{cell:valueSize=16KiB}": ["max < 10%"]
  user-uptime: ["min > 50%", "rate < 60%"]
  "mcr{window:10s}": ["rate < 1%"]
  "mcr{window:40s}": ["min > 30%"]
expect: pass
seeds: 1..3
sweep:
  load.monitor.workload.valueSize: [100B, 16KiB]
captions:
  valueSize=100B: health checks of 100 B
  valueSize=16KiB: health checks of 16 KiB
  gray: share of time with an unnoticed outage
