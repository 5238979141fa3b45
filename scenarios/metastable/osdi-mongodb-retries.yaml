squall: 2
name: osdi-mongodb-retries
summary: MongoDB retry storm after a 10 s CPU restriction (OSDI 2022)
description: >
  Models figure 5 of Huang et al., "Metastable Failures in the Wild" (OSDI 2022). Clients insert
  6,670 times per second (38% utilization), time out after 3 s and make 5 attempts. With CPU limited
  to 20% for 10 s, the server does not recover until retries are disabled. It recovers with 22.5%,
  with 9 s, or at 75% of the load, as in the figure's other panels. Each configuration gave the same
  verdict in 10 seeds.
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
