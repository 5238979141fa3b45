squall: 2
name: hotos-retries
summary: One retry halves the load at which a database recovers from an outage
description: >
  At which load does one retry keep a database down after an outage of 10 s? Its capacity is 300/s.
  With one retry, it recovers at 140/s, but not at 160/s or 280/s, where retries alone fill it.
  Without the retry, it recovers at all three loads. Source: Bronson et al., "Metastable Failures in
  Distributed Systems" (HotOS 2021).
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 240s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 0}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 280/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: outage, kind: NodeChaos, action: pause, mode: all, at: 20s, duration: 10s}
checks:
  - eventually: {predicate: "goodput >= 0.9 * baseline", after: last-fault, within: 180s, for: 10s, name: recovers}
metastability: {trigger: [outage], probe: {kind: shed, to: 10%, for: 250s}, within: 180s, for: 10s}
expect:
  violated: [recovers]
  cells: [rate=280/s maxAttempts=2, rate=160/s maxAttempts=2]
  verdicts: {metastable: [rate=280/s maxAttempts=2, rate=160/s maxAttempts=2], stable: all}
seeds: 1..2
sweep:
  load.application.rate: [140/s, 160/s, 280/s]
  client.retry.maxAttempts: [1, 2]
captions:
  rate=140/s: 140/s
  rate=160/s: 160/s
  rate=280/s: 280/s
  maxAttempts=1: no retry
  maxAttempts=2: one retry
  outage: outage
