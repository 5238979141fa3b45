squall: 2
name: dotnet-circuit-breaker
formerName: ten-percent
summary: The .NET circuit breaker turns 15% errors into 87% failures
description: >
  Can a circuit breaker make an outage worse? Yes. At an error rate of 15%, the retries of .NET's
  standard handler alone let over 99.8% of requests succeed. Its circuit breaker is then open most
  of the time, and under 15% succeed. At an error rate of 5%, it does no harm.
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
captions:
  errors=5%: 5% errors
  errors=15%: 15% errors
  enabled=true: circuit breaker
  enabled=false: no circuit breaker
