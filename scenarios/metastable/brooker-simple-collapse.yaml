squall: 2
name: brooker-simple-collapse
summary: "Brooker's collapse model: a load spike starts a lasting retry storm"
description: >
  How long may a load spike last before retries keep a server down? Latency grows with the number of
  in-flight requests, and the load doubles for a while. With 3 attempts, the server recovers from a
  spike of 2 s, but not from one of 10 s. Without retries, it always recovers. Source:
  simple_collapse_sim in Brooker's simulator_example.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 80s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 1010ms, serviceLaw: deterministic, loadFactor: 0.990099%, uses: time, servers: 100000, queueLimit: 0}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, jitter: 100ms, distribution: exponential, order: any, bandwidth: unlimited}
load:
  requests:
    executor: constant-arrival-rate
    rate: 40/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    rate: 40/s
    arrivals: poisson
    startTime: 20s
    duration: 5s
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 3s
  lateAnswers: ignore
  retry: {maxAttempts: 3, backoff: none, retryOn: [timeout]}
metastability: {trigger: spike, probe: {kind: retries-off, for: 120s}, recovered: goodput >= 0.9 * offered, timeouts: 5%, within: 50s}
expect: {verdicts: {metastable: [duration=10s maxAttempts=3], stable: all}}
seeds: 1..10
sweep:
  load.spike.duration: [2s, 10s]
  client.retry.maxAttempts: [1, 3]
captions:
  duration=2s: 2 s spike
  duration=10s: 10 s spike
  maxAttempts=1: no retries
  maxAttempts=3: 3 attempts
