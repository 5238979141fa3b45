squall: 2
name: retry-budgets
summary: Per-client retry budgets fail to stop a storm with 60 clients
description: >
  Does a retry budget in each client stop a retry storm? A server pauses for 10 s, and stays down
  without a budget. One client with Finagle's budget lets it recover. With 60 clients, their minimum
  allowances add up, and the server stays down again.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 120s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: exponential, queueLimit: 600, onFull: reject}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 180/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  count: 60
  deadline: 10s
  timeout: 1s
  retry:
    maxAttempts: 5
    backoff: exponential
    initialBackoff: 100ms
    maxBackoff: 1s
    jitter: full
    budget: {type: ratio, percent: 20%, minRetriesPerSecond: 10, ttl: 10s}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 15s, duration: 10s}
metastability: {trigger: freeze, probe: {kind: retries-off, for: 30s}, within: 80s}
expect: {verdicts: {metastable: [type=none, callers=60], stable: all}}
seeds: 1..3
sweep:
  client.retry.budget.type: [none, ratio]
  client.callers: [1, 60]
captions:
  type=none: no budget
  type=ratio: budget
  callers=1: 1 client
  callers=60: 60 clients
