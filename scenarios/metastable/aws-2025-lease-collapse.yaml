squall: 2
name: aws-2025-lease-collapse
summary: "AWS 2025 outage: EC2 lease renewals collapse after DynamoDB returns"
description: >
  Why did EC2 stay down after DynamoDB returned on 20 October 2025? In this model, all leases have
  expired, and renewals time out in the queue and are sent again. With 1,200 servers, only a restart
  ends this. A queue limit or a smaller fleet lets it recover. The sizes and times are assumed.
  Source: aws.amazon.com/message/101925.
labels: {class: metastable, tier: pr}
time: {warmup: 20m, limit: 5h, cpuLimit: 120s, window: 1m}
system:
  groups:
    - name: droplets
      model: fleet
      nodes: 1
      options: {members: 1200, target: manager, grantTime: 10m, renewBefore: 4m, retryDelay: 30s, joinTime: 6m, rejoinTime: 6m}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: manager, timeout: 2m, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 1000000, backoff: none, retryOn: [timeout]}}
    - name: manager
      model: server
      nodes: 1
      options: {serviceTime: 1s, serviceLaw: deterministic, servers: 4, uses: time, target: store, queueLimit: 0, onFull: reject}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: store, timeout: 5s, deadline: none, retry: {maxAttempts: 1}}
    - name: store
      model: server
      nodes: 1
      options: {serviceTime: 5ms, serviceLaw: deterministic}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 1ms, bandwidth: unlimited}
  clients: {latency: 1ms, bandwidth: unlimited}
load:
  launches:
    executor: constant-arrival-rate
    startTime: 10m
    rate: 0.5/s
    arrivals: poisson
    target: droplets
    workload: {recordCount: 1200, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 1s, retry: {maxAttempts: 1}}
faults:
  - {name: no-such-name, kind: NodeChaos, action: kill, mode: all, selector: {group: store}, at: 30m, duration: 155m}
metastability: {trigger: no-such-name, probe: restart, within: 1h, for: 5m}
expect: {verdicts: {metastable: [members=1200 queueLimit=0], stable: all}}
seeds: 1..2
sweep:
  system.groups[0].options.members: [450, 1200]
  system.groups[1].options.queueLimit: [0, 300]
captions:
  queueLimit=0: unlimited queue
  queueLimit=300: queue of 300
  members=450: 450 servers
  members=1200: 1,200 servers
  no-such-name: DynamoDB outage
