squall: 2
name: osdi-look-aside-cache
summary: A Zipfian look-aside cache does not recover from a flush at high load
description: >
  How much of its cache can a service lose? At 180/s, it recovers even from an empty cache. At
  360/s, it survives the loss of its most popular keys, but an empty cache keeps it down until load
  is shed. The database's capacity is fitted to the published results. Source: Huang et al.,
  "Metastable Failures in the Wild" (OSDI 2022).
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 1s}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: app
      model: look-aside
      nodes: 1
      options: {cache: cache, database: store, queriesPerMiss: 10, timeLimit: 1s}
      clients:
        - {target: cache, timeout: 1s, deadline: none, route: first, retry: {preset: none}}
        - {target: store, timeout: 10s, deadline: none, route: first, retry: {preset: none}}
    - {name: cache, model: memcache, nodes: 1, options: {capacity: 140000, warm: 11700}}
    - name: store
      model: server
      nodes: 1
      options: {servers: 8, uses: time, serviceTime: 7ms, serviceLaw: exponential}
network:
  default: {latency: 50us, bandwidth: unlimited}
  clients: {latency: 50us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 240/s
    arrivals: poisson
    target: app
    workload: {recordCount: 140000, zipfTheta: 1.0, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {preset: none}
faults:
  - {name: flush, kind: AppChaos, action: signal, signal: flush, value: 0, mode: all, selector: {group: cache}, at: 10s}
metastability: {trigger: flush, probe: {kind: shed, to: 25%, for: 600s}, within: 25s}
expect: {verdicts: {metastable: [rate=360/s value=0], stable: all}}
seeds: 1..2
sweep:
  load.users.rate: [180/s, 360/s]
  faults.flush.value: [104, 0]
captions:
  value=104: popular keys lost
  value=0: all keys lost
  rate=180/s: 180/s
  rate=360/s: 360/s
  flush: cache flush
