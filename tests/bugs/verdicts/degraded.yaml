squall: 2
name: verdict-degraded
description: >
  A server that loses half of its capacity for good and turns away what it cannot do: three quarters of the load are
  still answered in time. That is neither stable nor stuck: degraded.
labels: {check: degraded}
time: {warmup: 10s, limit: 120s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 50}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited, transport: datagram}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: uniform
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%, scrambled: false}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 1}
  callers: 1
faults:
  - {name: outage, kind: StressChaos, action: capacity, mode: all, at: 20s, factor: 50%, duration: forever}
metastability: {trigger: outage, probe: {kind: retries-off, for: 60s}, within: 60s}
expect: {violated: [degraded]}
seeds: 1..2
