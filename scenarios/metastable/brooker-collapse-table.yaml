squall: 2
name: brooker-collapse-table
summary: Probability of retry collapse by base load and spike size (Brooker)
description: >
  Does the base load or the spike decide whether retries cause a collapse? This is
  brooker-simple-collapse with spikes of 5 s. Four combinations peak at 80/s. With a base load of
  20/s, under 5% of their runs collapse, and with 50/s over 95% do. This agrees with Brooker's own
  simulator.
labels: {class: metastable, tier: soak}
time: {warmup: 5s, limit: 80s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 1010ms, serviceLaw: deterministic, loadFactor: 0.990099%, uses: time, servers: 100000, queueLimit: 0}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, jitter: 100ms, distribution: exponential, order: any, bandwidth: unlimited}
load:
  requests:
    executor: constant-arrival-rate
    rate: 40/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    rate: 40/s
    arrivals: poisson
    startTime: 20s
    duration: 5s
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 3s
  lateAnswers: ignore
  retry: {maxAttempts: 3, backoff: none, retryOn: [timeout]}
metastability: {trigger: spike, probe: {kind: retries-off, for: 120s}, recovered: goodput >= 0.9 * offered, timeouts: 5%, within: 50s}
expect: {verdicts: {stable: all, metastable: all}}
thresholds:
  "metastable{cell:requests.rate=20/s spike.rate=60/s}": ["rate < 5%"]
  "metastable{cell:requests.rate=30/s spike.rate=50/s}": ["rate > 10%", "rate < 45%"]
  "metastable{cell:requests.rate=40/s spike.rate=40/s}": ["rate > 55%", "rate < 90%"]
  "metastable{cell:requests.rate=50/s spike.rate=30/s}": ["rate > 95%"]
seeds: 1..50
sweep:
  load.requests.rate: [20/s, 30/s, 40/s, 50/s]
  load.spike.rate: [30/s, 40/s, 50/s, 60/s]
