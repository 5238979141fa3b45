squall: 2
name: sre-layered-retries
summary: Retries in three tiers keep a database down at 8% utilization
description: >
  At which load do retries in three tiers keep a database down? Each tier makes 4 attempts, so one
  request can become 64 queries. The database serves 1,000/s, and pauses for 10 s. It recovers at
  12/s, but not at 20/s. If the backend does not retry, it recovers at 20/s, but not at 80/s.
  Source: the Google SRE book, chapter 22.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 90s, cpuLimit: 120s, window: 1s}
system:
  groups:
    - name: frontend
      model: proxy
      nodes: 1
      options: {target: backend, maxInFlight: 1000000}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
      client: {target: backend, timeout: 500ms, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 4, backoff: none, retryOn: [timeout]}}
    - name: backend
      model: proxy
      nodes: 1
      options: {target: database, maxInFlight: 1000000}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
      client: {target: database, timeout: 100ms, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 4, backoff: none, retryOn: [timeout]}}
    - name: database
      model: server
      nodes: 1
      options: {serviceTime: 1ms, serviceLaw: exponential, queueLimit: 1000, onFull: drop}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 100us, bandwidth: unlimited}
  clients: {latency: 1ms, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 20/s
    arrivals: poisson
    target: frontend
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 2500ms
  lateAnswers: ignore
  retry: {maxAttempts: 4, backoff: none, retryOn: [timeout]}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, selector: {group: database}, at: 10s, duration: 10s}
metastability: {trigger: freeze, probe: {kind: shed, to: 10%, for: 30s}, within: 40s}
expect: {verdicts: {metastable: [rate=20/s maxAttempts=4, rate=80/s], stable: all}}
seeds: 1..3
sweep:
  load.users.rate: [12/s, 20/s, 80/s]
  system.groups[1].client.retry.maxAttempts: [1, 4]
captions:
  rate=12/s: 12/s
  rate=20/s: 20/s
  rate=80/s: 80/s
  maxAttempts=1: two tiers retry
  maxAttempts=4: three tiers retry
