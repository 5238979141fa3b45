squall: 2
name: retry-after-pushback
formerName: pushback
summary: Server pushback (Retry-After) ends a retry storm if clients obey it
description: >
  Does server pushback (Retry-After) end a retry storm? Only if it is long enough and the clients
  obey it. A wait of 6 s works for gRPC-style and AWS-style clients. "Never retry" works only for
  gRPC. The queue's drain time is too short to help.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 50s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: exponential, queueLimit: 100, onFull: reject, errorCost: 2ms, pushback: wait, retryAfter: 6s}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
captions:
  options.pushback=wait: wait 6 s
  options.pushback=never: never retry
  options.pushback=drain: wait for the drain
  options.pushback=none: no pushback
  retry.pushback=exact: gRPC client
  retry.pushback=bounded: AWS client
  retry.pushback=ignore: client ignores it
