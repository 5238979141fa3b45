squall: 2
name: hotos-link-imbalance
summary: An MRU connection pool moves all traffic to the slowest link
description: >
  Can a connection pool keep one network link overloaded? After a burst, the connections on the
  busiest link finish last. A pool that reuses the most recent connection then sends everything over
  that link, and stays down until a restart. Other pools recover. Source: Bronson et al.,
  "Metastable Failures in Distributed Systems" (HotOS 2021).
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 60s, window: 1s}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: app
      model: pool
      nodes: 1
      options: {target: links, selection: mru, connections: 4000, queries: 8, idleTimeout: 10s}
      client: {target: links, timeout: 10s, deadline: none, route: first, retry: {preset: none}}
    - name: links
      model: server
      nodes: 4
      options: {serviceTime: 4ms, serviceLaw: deterministic, target: store, holdsWorker: false}
      client: {target: store, timeout: 10s, deadline: none, route: first, retry: {preset: none}}
    - {name: store, model: server, nodes: 1, options: {servers: 1000, uses: time, serviceTime: 1ms}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  requests:
    executor: constant-arrival-rate
    rate: 20/s
    arrivals: uniform
    target: app
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
  burst:
    executor: constant-arrival-rate
    startTime: 10s
    duration: 500ms
    rate: 1000/s
    arrivals: uniform
    target: app
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 27ms
  lateAnswers: ignore
  retry: {preset: none}
metastability: {trigger: burst, probe: {kind: restart}, within: 30s}
expect: {violated: [metastable], cells: [selection=mru]}
seeds: 1..10
sweep:
  system.groups[0].options.selection: [mru, lru, random]
captions:
  selection=mru: most recently used
  selection=lru: least recently used
  selection=random: random choice
