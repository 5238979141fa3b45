squall: 2
name: hysteresis
summary: A server at 40% load recovers with one retry, but not with two
description: >
  How many retries can a server at 40% of its capacity afford? After an outage of 10 s, it recovers
  with one retry, but not with two. `squall hysteresis hysteresis --load 50/s..310/s/27` raises and
  lowers the load, and shows that a collapsed server recovers only far below its capacity. Source:
  Bronson et al., "Metastable Failures in Distributed Systems" (HotOS 2021).
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 80s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 400, onFull: drop}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 120/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: outage, kind: NodeChaos, action: pause, mode: all, at: 20s, duration: 10s}
metastability: {trigger: [outage], probe: {kind: shed, to: 10%, for: 30s}, within: 30s}
expect: {verdicts: {metastable: [maxAttempts=3], stable: all}}
seeds: 1..2
sweep:
  client.retry.maxAttempts: [2, 3]
captions:
  maxAttempts=2: one retry
  maxAttempts=3: two retries
  outage: outage
