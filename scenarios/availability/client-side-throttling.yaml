squall: 2
name: client-side-throttling
summary: Client-side throttling raises the goodput of an overloaded server
description: >
  Adaptive throttling from the Google SRE book, chapter 21. A request costs the server 5 ms, a
  rejection costs 2 ms, and the offered load is 400/s. Without throttling, goodput is far below the
  capacity. Clients that send K times the accepted rate get more with K = 2, and most with K = 1.1.
  With K = 1.1 the rate grows by only 10% per window, so the window here is 20 s instead of the
  book's 2 min.
labels: {class: availability, tier: pr}
time: {warmup: 4m, limit: 6m, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 5ms, serviceLaw: deterministic, queueLimit: 10, onFull: reject, errorCost: 2ms}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 100us, bandwidth: unlimited}
  clients: {latency: 100us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 400/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  callers: 1
  timeout: 2s
  deadline: 2s
  rateLimiter: {type: throttling, multiplier: 2, window: 20s}
thresholds:
  "success{cell:type=none}": ["rate > 15%", "rate < 18%"]
  "success{cell:type=throttling multiplier=2}": ["rate > 33%", "rate < 38%"]
  "success{cell:type=throttling multiplier=1.1}": ["rate > 45%", "rate < 50%"]
seeds: 1..2
sweep:
  client.rateLimiter.type: [none, throttling]
  client.rateLimiter.multiplier: [2, 1.1]
