squall: 2
name: slack-2022-scatter
summary: "Slack 2022 outage: cache restarts overload scatter queries"
description: >
  Why did replacing cache nodes overload Slack's database on 22 February 2022? In this model, each
  cache miss queries all 8 shards. At 300/s, the cache refills in time. At 800/s, the shards stay
  overloaded until load is shed. If a miss queries only one shard, the replacement is harmless.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 70s, window: 1s}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: app
      model: look-aside
      nodes: 1
      options: {cache: cache, database: front, timeLimit: 1s}
      clients:
        - {target: cache, timeout: 100ms, deadline: none, route: first, retry: {preset: none}}
        - {target: front, timeout: 10s, deadline: none, route: first, retry: {preset: none}}
    - {name: cache, model: memcache, nodes: 4, options: {capacity: 10000, warm: 6200}}
    - name: front
      model: scatter
      nodes: 1
      options: {target: shards, fanOut: all}
      client: {target: shards, timeout: 10s, deadline: none, route: first, retry: {preset: none}}
    - {name: shards, model: server, nodes: 8, options: {serviceTime: 10ms, serviceLaw: exponential, queueLimit: 200}}
network:
  default: {latency: 200us, bandwidth: unlimited}
  clients: {latency: 200us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 800/s
    arrivals: poisson
    target: app
    workload: {recordCount: 10000, zipfTheta: 1.0, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {preset: none}
faults:
  - {name: step-1, kind: NodeChaos, action: restart, mode: all, selector: {node: cache-1}, at: 10s}
  - {name: step-2, kind: NodeChaos, action: restart, mode: all, selector: {node: cache-2}, at: 15s}
  - {name: step-3, kind: NodeChaos, action: restart, mode: all, selector: {node: cache-3}, at: 20s}
  - {name: step-4, kind: NodeChaos, action: restart, mode: all, selector: {node: cache-4}, at: 25s}
metastability: {trigger: [step-1, step-2, step-3, step-4], probe: {kind: shed, to: 11%, for: 400s}, within: 40s}
expect: {verdicts: {metastable: [rate=800/s fanOut=all], stable: all}}
seeds: 1..2
sweep:
  load.users.rate: [300/s, 800/s]
  system.groups[2].options.fanOut: [all, one]
captions:
  rate=300/s: 300/s
  rate=800/s: 800/s
  fanOut=all: misses query all shards
  fanOut=one: misses query one shard
  step-1: cache replacement
  step-2: cache replacement
  step-3: cache replacement
  step-4: cache replacement
