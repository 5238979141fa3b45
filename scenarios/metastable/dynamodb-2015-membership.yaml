squall: 2
name: dynamodb-2015-membership
summary: "DynamoDB 2015 outage: membership requests overload a metadata service"
description: >
  Why did DynamoDB's metadata service not recover on 20 September 2015? In this model, hundreds of
  storage servers request their membership at once. With large responses and a short timeout, the
  retries never end, even after a restart. Smaller responses or a longer timeout let it recover. The
  sizes and times are assumed. Source: aws.amazon.com/message/5467D2.
labels: {class: metastable, tier: pr}
time: {warmup: 90s, limit: 600s, cpuLimit: 120s, window: 5s}
system:
  groups:
    - name: storage
      model: fleet
      nodes: 20
      options: {members: 60, target: metadata, grantTime: 3m, renewBefore: 2m, retryDelay: 1s, joinTime: 1m, rejoinTime: 0s}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: metadata, timeout: 6s, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 1000000, backoff: none, retryOn: [timeout]}}
    - name: metadata
      model: server
      nodes: 1
      options: {serviceTime: 20ms, serviceLaw: deterministic}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 500us, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    startTime: 70s
    rate: 20/s
    arrivals: poisson
    target: storage
    workload: {recordCount: 1200, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 1s, route: random, retry: {maxAttempts: 1}}
faults:
  - {name: disruption, kind: NodeChaos, action: kill, mode: fixed-percent, value: 55%, selector: {group: storage}, at: 2m, duration: 10s}
metastability: {trigger: disruption, probe: restart, within: 4m, for: 10s}
expect: {verdicts: {permanent: ["serviceTime=20ms timeout=6s"], stable: all}}
seeds: 1..2
sweep:
  system.groups[1].options.serviceTime: [5ms, 20ms]
  system.groups[0].client.timeout: [6s, 15s]
captions:
  serviceTime=5ms: small responses (5 ms)
  serviceTime=20ms: large responses (20 ms)
  timeout=6s: 6 s timeout
  timeout=15s: 15 s timeout
  disruption: disruption
