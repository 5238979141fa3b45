squall: 2
name: osdi-look-aside-cache
summary: A Zipfian look-aside cache does not recover from a flush at high load
description: >
  From Huang et al., "Metastable Failures in the Wild" (OSDI 2022, figure 6). The cache has 80%
  hits, and the trigger deletes the most popular keys. As published, 180/s recovers from an empty
  cache; the database capacity was fitted to this. At 360/s, the system recovers from losing its
  most popular keys but not from an empty cache, where most requests fail. Not reproduced: the
  paper's 430/s tolerates no loss, while this model tolerates some. A miss is 10 queries of 7 ms
  instead of 100 of 0.7 ms, with the same verdicts.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 1s}
system:
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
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
