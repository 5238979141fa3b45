squall: 2
name: client-side-throttling
summary: Client-side throttling raises the goodput of an overloaded server
description: >
  Does client-side throttling help an overloaded server? Yes, because even rejections cost it time.
  Without throttling, about 17% of requests succeed. If clients send only twice what is accepted,
  about 35% do, and at 1.1 times over 45%. Source: the Google SRE book, chapter 21.
labels: {class: availability, tier: pr}
time: {warmup: 4m, limit: 6m, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 5ms, serviceLaw: deterministic, queueLimit: 10, onFull: reject, errorCost: 2ms}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
captions:
  type=none: no throttling
  type=throttling: throttling
  multiplier=2: factor 2
  multiplier=1.1: factor 1.1
