squall: 2
name: sre-retry-equilibrium
formerName: sre-10100-equilibrium
summary: Steady-state retry load of a backend that is 1% over capacity
description: >
  Where does the retry load settle on a backend that is 1% over its capacity? This is
  sre-retry-amplification with a longer run. With up to 2, 3, 4 and 10 attempts, a request takes
  about 1.1, 1.3, 1.4 and 2.6 attempts on average, as theory predicts.
labels: {class: metastable, tier: soak}
time: {warmup: 350s, limit: 450s, cpuLimit: 120s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100us, serviceLaw: deterministic, queueLimit: 20, onFull: reject}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 1ms, jitter: 4ms, distribution: exponential, order: any, bandwidth: unlimited}
load:
  queries:
    executor: constant-arrival-rate
    rate: 10100/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 5s
  retry:
    maxAttempts: 10
    backoff: fixed
    initialBackoff: 1s
    maxBackoff: 1s
    jitter: none
    retryOn: [overloaded]
thresholds:
  "amplification{cell:maxAttempts=2}": ["value > 1.088", "value < 1.109"]
  "amplification{cell:maxAttempts=3}": ["value > 1.245", "value < 1.270"]
  "amplification{cell:maxAttempts=4}": ["value > 1.426", "value < 1.455"]
  "amplification{cell:maxAttempts=10}": ["value > 2.608", "value < 2.661"]
seeds: 1..2
sweep:
  client.retry.maxAttempts: [2, 3, 4, 10]
captions:
  maxAttempts=2: 2 attempts
  maxAttempts=3: 3 attempts
  maxAttempts=4: 4 attempts
  maxAttempts=10: 10 attempts
