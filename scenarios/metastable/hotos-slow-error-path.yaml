squall: 2
name: hotos-slow-error-path
summary: An expensive error path sustains overload without any retries
description: >
  Can a server stay overloaded without any retries? Yes, if a rejection costs more than a success.
  After a pause of 2 s at 150/s, this server rejects everything until load is shed. At 90/s, or with
  cheap rejections, it recovers. Source: Bronson et al., "Metastable Failures in Distributed
  Systems" (HotOS 2021).
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 80s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 100, onFull: reject, errorCost: 10ms}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 150/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 1s, lateAnswers: ignore, retry: {maxAttempts: 1}}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 20s, duration: 2s}
metastability: {trigger: freeze, probe: {kind: shed, to: 30%, for: 80s}, within: 40s}
expect: {verdicts: {metastable: ["rate=150/s errorCost=10ms"], stable: all}}
seeds: 1..3
sweep:
  load.application.rate: [90/s, 150/s]
  system.options.errorCost: [1666us, 10ms]
captions:
  rate=90/s: 90/s
  rate=150/s: 150/s
  errorCost=1666us: cheap rejections
  errorCost=10ms: costly rejections
