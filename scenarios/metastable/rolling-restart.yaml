squall: 2
name: rolling-restart
summary: A rolling restart in batches of 25% starts a lasting retry storm
description: >
  Eight servers with a capacity of 100/s each receive 640/s, and each restart takes 10 s. Restarting
  2 at a time builds queues until requests time out. Retries raise the load to 1,920/s, and the
  system does not recover until load is shed. Restarting 1 at a time is safe, as is a budget of 1
  retry per 10 successes. Compare outage CAS1 in Huang et al., "Metastable Failures in the Wild"
  (OSDI 2022), and Slack's outage of 22 February 2022.
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 130s, window: 1s}
system:
  model: server
  nodes: 8
  options: {serviceTime: 10ms, serviceLaw: deterministic, queueLimit: 300, onFull: drop}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
