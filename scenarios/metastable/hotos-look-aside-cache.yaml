squall: 2
name: hotos-look-aside-cache
summary: A flushed look-aside cache never refills while its database times out
description: >
  From Bronson et al., "Metastable Failures in Distributed Systems" (HotOS 2021, section 2.2). A
  database serves 300/s behind a cache with 90% hits, for a nominal capacity of 3,000/s. No client
  retries. After a flush, loads somewhat above the database's capacity make every miss time out, so
  the cache stays empty until load is shed. Caching late responses fixes this: `--set
  'system.groups[0].options.fillAfterTimeout=true' --set time.limit=500s --set
  metastability.within=480s` is stable even at 2,900/s, where refilling takes minutes.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 1s}
system:
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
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
