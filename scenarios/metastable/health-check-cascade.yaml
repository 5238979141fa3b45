squall: 2
name: health-check-cascade
summary: Health checks eject overloaded servers and cause a cascading failure
description: >
  Can health checks keep a service down? Four of 10 servers are down for 20 s. The others are
  overloaded, fail their checks and are ejected, and each one that rejoins is overloaded again. At
  700/s, this lasts until load is shed. The service recovers at 500/s, or with Envoy's panic
  threshold.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 90s, window: 1s}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: front
      model: balancer
      nodes: 1
      options: {target: servers, policy: round-robin, checkInterval: 1s, checkTimeout: 500ms, unhealthyThreshold: 2, healthyThreshold: 5, panicThreshold: 0%}
      client: {target: servers, timeout: 2s, deadline: none, route: first, retry: {preset: none}}
    - name: servers
      model: server
      nodes: 10
      options: {serviceTime: 10ms, serviceLaw: exponential, queueLimit: 200}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 700/s
    arrivals: poisson
    target: front
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 500ms
  lateAnswers: ignore
  retry: {preset: none}
faults:
  - {name: zone-down, kind: NodeChaos, action: kill, mode: fixed, value: 4, selector: {group: servers}, at: 10s, duration: 20s}
metastability: {trigger: zone-down, probe: {kind: shed, to: 20%, for: 30s}, within: 50s}
expect: {verdicts: {metastable: [rate=700/s panicThreshold=0%], stable: all}}
seeds: 1..4
sweep:
  load.users.rate: [500/s, 700/s]
  system.groups[0].options.panicThreshold: [0%, 50%]
captions:
  rate=500/s: 500/s
  rate=700/s: 700/s
  panicThreshold=0%: no panic threshold
  panicThreshold=50%: panic threshold 50%
  zone-down: loss of 4 servers
