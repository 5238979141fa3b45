squall: 2
name: osdi-mongodb-retries
summary: MongoDB retry storm after a 10 s CPU restriction (OSDI 2022)
description: >
  How small a change decides whether a retry storm lasts? In this model of MongoDB, the CPU is
  limited to 20% for 10 s, and the server stays down until retries are turned off. It recovers with
  a limit of 22.5%, with 9 s, or with a quarter less load. Source: Huang et al., "Metastable
  Failures in the Wild" (OSDI 2022).
labels: {class: metastable, tier: pr}
time: {warmup: 1s, limit: 17s, cpuLimit: 120s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {servers: 2, serviceTime: 114us, serviceLaw: exponential, queueLimit: 0}
  host: {cores: 2, queue: {limit: 10000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 100us, bandwidth: unlimited}
load:
  inserts:
    executor: constant-arrival-rate
    rate: 6667/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 0%, updateProportion: 100%}
client:
  count: 1000
  deadline: none
  timeout: 3s
  lateAnswers: ignore
  retry: {maxAttempts: 5, backoff: none, retryOn: [timeout]}
faults:
  - {name: docker-cpus, kind: StressChaos, action: capacity, factor: 20%, mode: all, at: 2s, duration: 10s}
metastability: {trigger: docker-cpus, probe: {kind: retries-off, for: 30s}, for: 2s, within: 5s}
expect: {verdicts: {metastable: [factor=20% duration=10s rate=6667/s], stable: all}}
seeds: 1..2
sweep:
  faults[0].factor: [20%, 22.5%]
  faults[0].duration: [9s, 10s]
  load.inserts.rate: [5000/s, 6667/s]
captions:
  factor=20%: 20% CPU
  factor=22.5%: 22.5% CPU
  duration=9s: for 9 s
  duration=10s: for 10 s
  rate=5000/s: 5,000/s
  rate=6667/s: 6,667/s
  docker-cpus: CPU limit
