squall: 2
name: tail-at-scale
summary: Hedged requests cut tail latency for 5% more load
description: >
  How much do hedged requests cut tail latency? A client sends a second request when a response is
  slower than its 95th percentile. For a service time of 10 ms, the p99.9 latency falls from over
  120 ms to under 70 ms, for about 5% more attempts. Source: Dean and Barroso, "The Tail at Scale"
  (CACM 2013).
labels: {class: availability, tier: pr}
time: {warmup: 5s, limit: 65s, window: 1s}
system:
  model: server
  nodes: 5
  options: {serviceTime: 10ms, serviceLaw: lognormal, serviceSpread: 100%, servers: 1000, uses: time}
network:
  default: {latency: 10us, bandwidth: unlimited}
  clients: {latency: 10us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 500/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  callers: 5
  timeout: 10s
  deadline: 10s
  route: random
  hedging: {enabled: true, maxAttempts: 2, hedgingDelay: 5s, hedgingPercentile: 95%}
thresholds:
  "latency{cell:serviceTime=10ms hedgingPercentile=none}": ["p(99.9) > 120ms"]
  "latency{cell:serviceTime=10ms hedgingPercentile=95%}": ["p(99.9) < 70ms"]
  "latency{cell:serviceTime=30ms hedgingPercentile=none}": ["p(99.9) > 360ms"]
  "latency{cell:serviceTime=30ms hedgingPercentile=95%}": ["p(99.9) < 210ms"]
  "amplification{cell:hedgingPercentile=none}": ["value < 1.001"]
  "amplification{cell:hedgingPercentile=95%}": ["value > 1.04", "value < 1.06"]
seeds: 1..2
sweep:
  system.options.serviceTime: [10ms, 30ms]
  client.hedging.hedgingPercentile: [none, 95%]
captions:
  serviceTime=10ms: 10 ms service
  serviceTime=30ms: 30 ms service
  hedgingPercentile=none: no hedging
  hedgingPercentile=95%: hedging
