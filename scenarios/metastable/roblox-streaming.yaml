squall: 2
name: roblox-streaming
summary: "Roblox 2021 outage: streaming contention hides a slow log store"
description: >
  Combines both causes of the Roblox outage of October 2021. A model of Consul's streaming publishes
  each write to 1,200 subscribers through one contended channel, in front of the libraft cluster of
  roblox-slow-leader. Writes take about 2 s under any leader. Streaming is disabled at 85 s. Writes
  then take tens of milliseconds under n3, n4 and n5, but still over 2 s under n1 and n2, whose log
  files have many free pages. The scenario needs libraft 0.15.0, whose commits wait for the leader's
  own disk.
labels: {class: metastable, tier: pr}
time: {warmup: 60s, limit: 110s, cpuLimit: 120s, window: 1s}
system:
  groups:
    - name: consul
      model: publisher
      nodes: 1
      options: {target: store, subscribers: 1200, subscriberCost: 15us, publishCost: 100us, contentionCost: 30us}
      host: {cores: 2, queue: {limit: 1000000}, cpu: {perMessage: 5us, perOperation: 10us}}
      client: {target: store, deadline: none, timeout: 20s, retry: {maxAttempts: unlimited, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}}
    - name: store
      model: raft
      nodes: 5
      options: {logStore: bolt, agedNodes: 2, agedPages: 100000, appendBytes: 16KiB, electionTimeout: 2s, heartbeatTimeout: 200ms}
      host: {cores: 2, queue: {limit: 1000000}, cpu: {perMessage: 5us, perOperation: 10us}}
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
  "gauge{name:publisher.write-us,from:68s,until:85s}": write time with streaming
  "gauge{name:publisher.write-us,from:90s,until:110s}": write time without streaming (slowest leader)
  "gauge{name:raft.commit-us,node:store-1,from:90s,until:110s}": commit time under n1
  "gauge{name:raft.commit-us,node:store-3,from:90s,until:110s}": commit time under n3
  "gauge{name:raft.commit-us,node:store-4,from:90s,until:110s}": commit time under n4
expect: {library: "libraft 0.15.0"}
seeds: 1..4
