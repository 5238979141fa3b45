squall: 2
name: client-policies
summary: Which client libraries' retry policies recover from a server pause
description: >
  Which client libraries let a server recover from a pause of 10 s? Clients use the retry policies
  of gRPC, the AWS SDKs, Envoy and others (`squall explain preset`). At 60/s, all recover. At 180/s,
  all do except gRPC hedging, which duplicates every slow request.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 120s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: exponential, queueLimit: 600, onFull: reject}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 180/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: 10s
  timeout: 1s
  lateAnswers: ignore
  retry: {preset: none}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 15s, duration: 10s}
metastability: {trigger: freeze, probe: {kind: retries-off, for: 30s}, within: 80s}
expect: {verdicts: {metastable: [preset=grpc-hedging rate=180/s], stable: all}}
seeds: 1..3
sweep:
  client.retry.preset: [aws-adaptive, aws-standard, dotnet, envoy, envoy-retry-budget, finagle, grpc, grpc-hedging, grpc-throttling,
                        hystrix, istio, linkerd, none, resilience4j]
  load.application.rate: [60/s, 180/s]
