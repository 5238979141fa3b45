squall: 2
name: harvest-yield
summary: "One shard of 50 is down: partial results or no results"
description: >
  Should a query fail if one of its 50 shards is down? A frontend that requires complete results
  serves no query. One that returns partial results serves all, with 98% of the data. Source: Fox
  and Brewer, "Harvest, Yield, and Scalable Tolerant Systems" (HotOS 1999).
labels: {class: availability, tier: pr}
time: {warmup: 2s, limit: 12s, window: 100ms}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: front
      model: scatter
      nodes: 1
      options: {target: shards, fanOut: all, harvestMin: 50%}
      client: {target: shards, timeout: 100ms, deadline: none, route: first, retry: {preset: none}}
    - {name: shards, model: server, nodes: 50, options: {serviceTime: 1ms}}
network:
  default: {latency: 200us, bandwidth: unlimited}
  clients: {latency: 200us, bandwidth: unlimited}
load:
  queries:
    executor: constant-arrival-rate
    rate: 50/s
    arrivals: poisson
    target: front
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {timeout: 1s, deadline: none, retry: {preset: none}}
faults:
  - {name: shard-down, kind: NodeChaos, action: kill, mode: all, selector: {node: shards-7}, at: 1s, duration: forever}
thresholds:
  "yield{cell:harvestMin=50%}": ["rate == 100%"]
  "yield{cell:harvestMin=100%}": ["rate == 0%"]
  "harvest{cell:harvestMin=50%}": ["rate == 98%"]
  "user-uptime{cell:harvestMin=100%}": ["rate == 0%"]
seeds: 1..2
sweep:
  system.groups[0].options.harvestMin: [50%, 100%]
captions:
  harvestMin=50%: partial results
  harvestMin=100%: only complete results
  yield: share of queries served (yield)
  harvest: share of data covered (harvest)
