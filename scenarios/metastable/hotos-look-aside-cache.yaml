squall: 2
name: hotos-look-aside-cache
summary: A flushed look-aside cache never refills while its database times out
description: >
  Does a look-aside cache refill after a flush? Its database serves 300/s. At 290/s it does. At
  340/s and 2,900/s, the misses time out, so the cache stays empty until load is shed. At 3,100/s,
  the system fails even without a flush. Source: Bronson et al., "Metastable Failures in Distributed
  Systems" (HotOS 2021).
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 1s}
system:
  host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
  groups:
    - name: app
      model: look-aside
      nodes: 1
      options: {cache: cache, database: store, timeLimit: 1s, fillAfterTimeout: false}
      clients:
        - {target: cache, timeout: 1s, deadline: none, route: first, retry: {preset: none}}
        - {target: store, timeout: 10s, deadline: none, route: first, retry: {preset: none}}
    - {name: cache, model: memcache, nodes: 1, options: {capacity: 90000, warm: 90000}}
    - name: store
      model: server
      nodes: 1
      options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 600}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 600/s
    arrivals: uniform
    target: app
    workload: {recordCount: 100000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {preset: none}
faults:
  - {name: flush, kind: AppChaos, action: signal, signal: flush, value: 0, mode: all, selector: {group: cache}, at: 10s}
metastability: {trigger: flush, probe: {kind: shed, to: 9%, for: 1000s}, within: 25s}
expect: {verdicts: {metastable: [rate=340/s, rate=2900/s], unstable: [rate=3100/s], stable: all}}
seeds: 1..2
sweep:
  load.users.rate: [290/s, 340/s, 2900/s, 3100/s]
captions:
  flush: cache flush
  rate=290/s: load 290/s
  rate=340/s: load 340/s
  rate=2900/s: load 2900/s
  rate=3100/s: load 3100/s
