squall: 2
name: retry-after-pushback
formerName: pushback
summary: Server pushback (Retry-After) ends a retry storm if clients obey it
description: >
  A rejection costs 2 ms on a server with a capacity of 300/s. After a 3 s spike, 150/s with 4
  attempts sustains the overload. A pushback of 6 s (grpc-retry-pushback-ms, x-amz-retry-after)
  leaves time for 2 attempts, and gRPC-style and AWS-style clients recover in seconds. "Never retry"
  works only for gRPC. Sending the queue's drain time does not help, because it is too short.
  Clients that time out receive no pushback, so at 220/s it may not be enough.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 50s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: exponential, queueLimit: 100, onFull: reject, errorCost: 2ms, pushback: wait, retryAfter: 6s}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 150/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: 10s
  timeout: 2s
  lateAnswers: ignore
  retry: {preset: grpc, retryOn: [overloaded]}
faults:
  - {name: spike, kind: LoadChaos, action: scale, factor: 300%, at: 10s, duration: 3s}
metastability: {trigger: spike, probe: {kind: retries-off, for: 40s}, within: 30s}
expect:
  verdicts:
    stable: [options.pushback=wait retry.pushback=exact, options.pushback=wait retry.pushback=bounded, options.pushback=never retry.pushback=exact]
    metastable: all
seeds: 1..2
sweep:
  system.options.pushback: [wait, never, drain, none]
  client.retry.pushback: [exact, bounded, ignore]
