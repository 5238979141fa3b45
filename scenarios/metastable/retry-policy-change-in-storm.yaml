squall: 2
name: retry-policy-change-in-storm
formerName: policy-change
summary: A retry budget ends a running retry storm; backoff does not
description: >
  Which change of policy ends a retry storm that has already begun? Operators change the clients 40
  s after an outage. Exponential backoff only delays the same load, and the server stays down. With
  a retry budget, it recovers within 1 min of the outage.
labels: {class: metastable, tier: pr, recommended: "yes"}
time: {warmup: 10s, limit: 150s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 600, onFull: drop}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
load:
  application: {rate: 240/s, arrivals: poisson, workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}
faults:
  - {name: outage, kind: NodeChaos, action: pause, mode: all, at: 20s, duration: 10s}
  - {name: operators, kind: ClientChaos, action: policy, client: {timeout: 1s}, at: 70s, duration: 60s}
metastability: {trigger: outage, probe: {kind: retries-off, for: 20s}, within: 60s}
expect: {verdicts: {metastable: [backoff], stable: all}}
seeds: 1..2
sweep:
  faults.operators.client.retry:
    - {backoff: exponential, initialBackoff: 1s, maxBackoff: 10s, backoffMultiplier: 2, jitter: full}
    - {budget: {capacity: 10, retryCost: 1, timeoutCost: 1, successCredit: 0.05}}
captions:
  "retry=#1:backoff": change to backoff
  "retry=#2:budget": change to a retry budget
  outage: outage
