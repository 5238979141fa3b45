squall: 2
name: sre-10100-equilibrium
description: >
  sre-10100-over-10000.yaml run until the load has settled: 10,100 queries a second over 10,000 become 11,105 attempts a
  second with two sends at most, 12,734 with three, 14,608 with four and 27,051 with ten, the solutions of
  10,100 (1 - f^A) = 10,000 for the share f that is refused. The thresholds count the sends of the queries of the last
  hundred seconds; what the end cuts off makes that 1.099, 1.258, 1.440 and 2.634 for each, here within 1 %.
labels: {class: metastable, tier: soak}
time: {warmup: 350s, limit: 450s, cpuLimit: 120s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100us, serviceLaw: deterministic, queueLimit: 20, onFull: reject}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 1ms, jitter: 4ms, distribution: exponential, order: any, bandwidth: unlimited}
load:
  queries:
    executor: constant-arrival-rate
    rate: 10100/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 5s
  retry:
    maxAttempts: 10
    backoff: fixed
    initialBackoff: 1s
    maxBackoff: 1s
    jitter: none
    retryOn: [overloaded]
thresholds:
  "amplification{cell:maxAttempts=2}": ["value > 1.088", "value < 1.109"]
  "amplification{cell:maxAttempts=3}": ["value > 1.245", "value < 1.270"]
  "amplification{cell:maxAttempts=4}": ["value > 1.426", "value < 1.455"]
  "amplification{cell:maxAttempts=10}": ["value > 2.608", "value < 2.661"]
seeds: 1..2
sweep:
  client.retry.maxAttempts: [2, 3, 4, 10]
