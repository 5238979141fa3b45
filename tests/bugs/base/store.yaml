squall: 2
name: base-store
description: What the scenarios of bugs planted into the models on SQLite have in common.
time: {warmup: 1s, limit: 12s, cpuLimit: 20s, window: 100ms}
system:
  nodes: 3
network:
  default: {latency: 1ms, jitter: 1ms, distribution: exponential, order: fifo, transport: datagram}
disk:
  default: {fsync: {latency: 2ms, p99: 10ms}, directory: strict}
load:
  steady:
    executor: constant-arrival-rate
    rate: 100/s
    arrivals: poisson
    workload: {recordCount: 20, requestDistribution: uniform, readProportion: 50%, updateProportion: 50%}
client:
  count: 10
  deadline: 2s
  timeout: 400ms
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 20ms, maxBackoff: 200ms, jitter: full}
  callers: 1
  lateAnswers: accept
