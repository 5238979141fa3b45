squall: 2
name: rolling-restart
summary: A rolling restart in batches of 25% starts a lasting retry storm
description: >
  How many servers can a rolling restart take down at once? Eight servers are 80% busy. Restarting 2
  at a time causes timeouts, and the retries keep the service down until load is shed. Restarting 1
  at a time is safe, and so is a retry budget.
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 130s, window: 1s}
system:
  model: server
  nodes: 8
  options: {serviceTime: 10ms, serviceLaw: deterministic, queueLimit: 300, onFull: drop}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 200us, bandwidth: unlimited}
load:
  users: {rate: 640/s, arrivals: poisson, workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}}
client:
  deadline: none
  timeout: 1s
  route: random
  lateAnswers: ignore
  retry: {maxAttempts: 3, backoff: none, retryOn: [timeout, connection-refused], budget: {type: none, capacity: 50, retryCost: 1, timeoutCost: 1, successCredit: 0.1}}
faults:
  - {name: rollout, kind: NodeChaos, action: kill, mode: rolling, batch: 1, duration: 10s, interval: 1s, at: 20s}
metastability: {probe: {kind: shed, to: 30%, for: 30s}, within: 20s}
expect: {verdicts: {metastable: [batch=25% type=none], stable: all}}
seeds: 1..2
sweep:
  faults.rollout.batch: [1, 25%]
  client.retry.budget.type: [none, token-bucket]
captions:
  batch=1: 1 at a time
  batch=25%: 2 at a time
  type=none: no retry budget
  type=token-bucket: retry budget
  rollout: rolling restart
