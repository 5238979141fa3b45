squall: 2
name: runaway-client
summary: Per-client rate limits protect users from a runaway script
description: >
  Which rate limit protects users from a runaway script? The script floods a server for 10 s.
  Without a limit, under 50% of the users' requests succeed. With one shared limit, 75% to 95% do,
  because the script takes their tokens. With a limit per client, over 99% do.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 60s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: exponential, rate: 0/s}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  script:
    executor: constant-arrival-rate
    startTime: 20s
    duration: 10s
    rate: 1000/s
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
    client: {callers: 1}
client:
  count: 100
  deadline: none
  timeout: 1s
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout, overloaded], pushback: exact}
availability: {window: 1s, up: success_rate >= 90%, detector: {load: script, failures: 3}}
thresholds:
  "success{cell:rate=0/s}": ["rate < 50%"]
  "success{cell:rate=280/s}": ["rate > 75%", "rate < 95%"]
  "success{cell:rate=20/s}": ["rate > 99%"]
expect: pass
seeds: 1..5
zip: {limit: [system.options.rate, system.options.ratePerClient]}
sweep:
  system.options.rate: [0/s, 280/s, 20/s]
  system.options.ratePerClient: [false, false, true]
captions:
  rate=0/s ratePerClient=false: no rate limit
  rate=280/s ratePerClient=false: shared limit of 280/s
  rate=20/s ratePerClient=true: limit of 20/s per client
