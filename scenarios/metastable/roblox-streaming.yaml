squall: 2
name: roblox-streaming
summary: "Roblox 2021 outage: streaming contention hides a slow log store"
description: >
  Why did turning off Consul's streaming not end Roblox's outage of October 2021? In this model,
  streaming makes writes take about 2 s under any leader, which hides the cause in
  roblox-slow-leader. Without streaming, commits take under 0.3 s on a healthy leader, but still
  over 2 s on one with many free pages.
labels: {class: metastable, tier: pr}
time: {warmup: 60s, limit: 110s, cpuLimit: 120s, window: 1s}
system:
  groups:
    - name: consul
      model: publisher
      nodes: 1
      options: {target: store, subscribers: 1200, subscriberCost: 15us, publishCost: 100us, contentionCost: 30us}
      host: {cores: 2, cpu: {perMessage: 5us}}
      client: {target: store, deadline: none, timeout: 20s, retry: {maxAttempts: unlimited, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}}
    - name: store
      model: raft
      nodes: 5
      options: {logStore: bolt, agedNodes: 2, agedPages: 100000, appendBytes: 16KiB, electionTimeout: 2s, heartbeatTimeout: 200ms, groupCommit: false}
      host: {cores: 2, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, order: fifo}
  clients: {latency: 250us, order: fifo}
disk:
  default: {fsync: {latency: 1ms}, writeBandwidth: 10MB/s}
load:
  services:
    executor: constant-vus
    vus: 150
    thinkTime: 1s
    startTime: 60s
    target: consul
    workload: {recordCount: 100, scrambled: false, valueSize: 4000B, readProportion: 0%, updateProportion: 100%}
client: {count: 150, deadline: none, timeout: 60s, retry: {maxAttempts: 1}}
faults:
  - {name: draw, kind: NodeChaos, action: kill, mode: all, selector: {group: store}, at: 52s, duration: 1s}
  - {name: streaming-off, kind: AppChaos, action: signal, signal: streaming, value: 0, mode: all, selector: {group: consul}, at: 85s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: state-machine-agreement}
thresholds:
  "gauge{name:publisher.write-us,from:68s,until:85s}": ["min > 1800000", "max < 3000000"]
  "gauge{name:publisher.publish-us,from:90s,until:110s}": ["max < 1000"]
  "gauge{name:publisher.write-us,from:90s,until:110s}": ["min < 300000", "max > 2000000"]
  "gauge{name:raft.commit-us,node:store-1,from:90s,until:110s}": ["avg > 2000000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:store-3,from:90s,until:110s}": ["max < 300000"]
  "gauge{name:raft.commit-us,node:store-4,from:90s,until:110s}": ["max < 300000"]
captions:
  "gauge{name:publisher.write-us,from:68s,until:85s}": longest write with streaming
  "gauge{name:raft.commit-us,node:store-1,from:90s,until:110s}": mean commit time without it on a leader with many free pages
  "gauge{name:raft.commit-us,node:store-3,from:90s,until:110s}": longest on a healthy leader
  streaming-off: the end of streaming
expect: {library: "libraft 0.15.0"}
seeds: 1..4
