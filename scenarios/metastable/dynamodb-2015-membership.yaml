squall: 2
name: dynamodb-2015-membership
summary: "DynamoDB 2015 outage: membership requests overload a metadata service"
description: >
  Models the outage of 20 September 2015 (aws.amazon.com/message/5467D2). After a 10 s disruption,
  660 of 1,200 storage servers request their membership simultaneously. At 20 ms each, the 13.2 s of
  work exceeds twice the 6 s timeout, so retries never end and healthy servers fail too. A restart
  does not help: the verdict is permanent. With smaller memberships (5 ms) or a 15 s timeout, all
  recover. Only the 55% is published; server counts and times are assumed.
labels: {class: metastable, tier: pr}
time: {warmup: 90s, limit: 600s, cpuLimit: 120s, window: 5s}
system:
  groups:
    - name: storage
      model: fleet
      nodes: 20
      options: {members: 60, target: metadata, grantTime: 3m, renewBefore: 2m, retryDelay: 1s, joinTime: 1m, rejoinTime: 0s}
      host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: metadata, timeout: 6s, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 1000000, backoff: none, retryOn: [timeout]}}
    - name: metadata
      model: server
      nodes: 1
      options: {serviceTime: 20ms, serviceLaw: deterministic}
      host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
