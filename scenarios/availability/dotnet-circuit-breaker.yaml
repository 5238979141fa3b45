squall: 2
name: dotnet-circuit-breaker
formerName: ten-percent
summary: The .NET circuit breaker turns 15% errors into 87% failures
description: >
  The .NET standard handler (AddStandardResilienceHandler) opens its circuit breaker for 5 s when
  10% of at least 100 attempts fail. At a 5% error rate, its 3 retries hide the errors, and the
  breaker opens by accident in about 1 of 20 runs. At 15%, retries alone would fail only 1 request
  in 2,000. But the breaker is open most of the time, so most requests fail.
labels: {class: availability, tier: pr}
time: {warmup: 5s, limit: 125s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 1ms, serviceLaw: exponential, errors: 15%}
network:
  default: {latency: 100us, bandwidth: unlimited}
  clients: {latency: 100us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 100/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  callers: 1
  retry: {preset: dotnet}
thresholds:
  "success{cell:errors=5%}": ["rate > 99.9%"]
  "success{cell:errors=15% enabled=false}": ["rate > 99.8%"]
  "success{cell:errors=15% enabled=true}": ["rate > 11%", "rate < 15%"]
seeds: 1..3
sweep:
  system.options.errors: [5%, 15%]
  client.circuitBreaker.enabled: [true, false]
