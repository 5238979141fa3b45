squall: 2
name: google-2025-herd
summary: "Google Cloud 2025 outage: restarts form a thundering herd"
description: >
  Why did a large Google Cloud region not recover on 12 June 2025? In this model, all tasks restart
  together and load the same table. 4,000 tasks recover. 12,000 tasks with immediate retries never
  finish, even after a restart. Backoff with jitter or a staggered start lets them recover. Source:
  status.cloud.google.com/incidents/ow5i3PPK96RduMcb1SsW.
labels: {class: metastable, tier: pr, recommended: "yes"}
time: {warmup: 40s, limit: 300s, cpuLimit: 120s, window: 2s}
system:
  groups:
    - name: tasks
      model: fleet
      nodes: 1
      options: {members: 12000, target: store, grantTime: 0s, retryDelay: 1s, joinTime: 20s, rejoinTime: 0s}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: store, timeout: 5s, deadline: none, lateAnswers: ignore,
               retry: {maxAttempts: 1000000, backoff: fixed, initialBackoff: 0s, maxBackoff: 20s, jitter: full, retryOn: [timeout]}}
    - name: store
      model: server
      nodes: 1
      options: {serviceTime: 10ms, serviceLaw: deterministic, servers: 10, uses: time}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  checks:
    executor: constant-arrival-rate
    startTime: 30s
    rate: 50/s
    arrivals: poisson
    target: tasks
    workload: {recordCount: 12000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 1s, retry: {maxAttempts: 1}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: all, selector: {group: tasks}, at: 60s, duration: 60s}
metastability: {trigger: crash, probe: restart, within: 2m, for: 10s}
expect: {verdicts: {permanent: ["members=12000 initialBackoff=0s rejoinTime=0s"], stable: all}}
seeds: 1
sweep:
  system.groups[0].options.members: [4000, 12000]
  system.groups[0].client.retry.initialBackoff: [0s, 20s]
  system.groups[0].options.rejoinTime: [0s, 10s]
captions:
  members=4000: 4,000 tasks
  members=12000: 12,000 tasks
  initialBackoff=0s: no backoff
  initialBackoff=20s: backoff
  rejoinTime=0s: simultaneous start
  rejoinTime=10s: staggered start
  crash: crash of all tasks
