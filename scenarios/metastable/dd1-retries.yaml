squall: 2
name: dd1-retries
summary: Retry storm in a D/D/1 queue matches the closed-form tipping point
description: >
  A server at 67% load recovers from a pause of 1.15 s, but not of 1.3 s. This is a deterministic
  hotos-retries, with timeout T = 1 s and one retry. At utilization rho above 1/2, the shortest
  pause that prevents recovery is T [1 + rho (1 - rho)^2 / (3 rho^2 - 3 rho + 1)]. At 200/s this is
  1.222 s. `squall tip dd1-retries --set system.options.serviceTime=1ms --load 520/s..950/s/10
  --trigger 0.9s..1.6s --tolerance 2ms --seeds 1` matches the formula. `squall map dd1-retries`
  plots all loads and pauses.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 1300ms}
metastability: {trigger: [freeze], probe: {kind: shed, to: 10%, for: 45s}, within: 20s, for: 3s}
expect: {verdicts: {metastable: [1300ms], stable: all}}
seeds: 1..2
sweep:
  faults.freeze.duration: [1150ms, 1300ms]
