squall: 2
name: gray-one-way
summary: "Gray failure: health checks miss a one-way partition to clients"
description: >
  Do health checks notice that responses do not reach the clients? No. A load balancer's responses
  are dropped for 10 s while all its checks pass, so an outage goes unnoticed for about 18% of the
  run. The success rate hides part of it, because blocked users send fewer requests. Source: Huang
  et al., "Gray Failure" (HotOS 2017).
labels: {class: availability, tier: pr}
time: {warmup: 5s, limit: 65s, window: 100ms}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: front
      model: balancer
      nodes: 1
      options: {target: servers, policy: round-robin, checkInterval: 500ms, checkTimeout: 250ms, unhealthyThreshold: 2, healthyThreshold: 2, panicThreshold: 0%}
      client: {target: servers, timeout: 1s, deadline: none, route: first, retry: {preset: none}}
    - {name: servers, model: server, nodes: 4, options: {serviceTime: 5ms, queueLimit: 200}}
network:
  default: {latency: 500us, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  users:
    executor: constant-vus
    vus: 50
    thinkTime: {mean: 500ms, distribution: exponential}
    target: front
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {timeout: 500ms, deadline: none, retry: {preset: none}}
faults:
  - {name: two-dead, kind: NodeChaos, action: kill, mode: fixed, value: 2, selector: {group: servers}, at: 10s, duration: 10s}
  - {name: answers-lost, kind: NetworkChaos, action: partition, mode: all, selector: {group: front}, target: {group: front}, clients: true, direction: to, at: 30s, duration: 10s}
availability:
  up: success_rate >= 95%
  detector: {gauge: balancer.available, atLeast: 4}
thresholds:
  gray: ["min > 15%", "max < 22%"]
  user-uptime: ["min > 80%", "rate < 84%"]
  yield: ["min > 88%"]
  "mcr{window:10s}": ["rate < 10%"]
expect: pass
seeds: 1..3
captions:
  gray: share of time with an unnoticed outage
  user-uptime: uptime that users saw
  yield: success rate
