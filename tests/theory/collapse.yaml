squall: 2
name: collapse
description: >
  A server at a load that it can take, with clients that try again, and nothing that goes wrong. Below the saddle-node it
  goes on, until chance fills its queue. collapse.py counts how many seeds do.
time: {warmup: 0s, limit: 1000s, window: 10s, eventLimit: 100000000}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: exponential, servers: 30, queueLimit: 0, onFull: drop}
  host: {cores: 30, queue: {limit: 100000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited, transport: datagram}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  fresh:
    executor: constant-arrival-rate
    rate: 286/s
    arrivals: poisson
    workload: {recordCount: 1, readProportion: 100%, updateProportion: 0%, scrambled: false}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
  callers: 1
seeds: 1..20
disk: {default: {directory: strict}}
accept: [untested-load]  # the script counts the collapses
