squall: 2
name: roblox-slow-leader
summary: "Roblox 2021 outage: Raft commits take 2 s under some leaders only"
description: >
  Why were commits slow under only some leaders in Roblox's outage of October 2021? Here libraft
  0.15.0 runs on a model of BoltDB, and the nodes n1 and n2 have many free pages. Commits take over
  2 s if one of them leads, and under 50 ms otherwise. Compaction makes every leader fast.
labels: {class: metastable, tier: pr}
time: {warmup: 60s, limit: 122s, cpuLimit: 120s, window: 1s}
system:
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
    workload: {recordCount: 100, scrambled: false, valueSize: 4000B, readProportion: 0%, updateProportion: 100%}
client: {count: 150, deadline: none, timeout: 20s, retry: {maxAttempts: unlimited, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}}
faults:
  - {name: first-draw, kind: NodeChaos, action: kill, mode: all, at: 52s, duration: 1s}
  - {name: second-draw, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 80s, duration: 2s}
  - {name: compaction, kind: AppChaos, action: signal, signal: compact, value: 1, mode: all, at: 100s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: state-machine-agreement}
thresholds:
  "gauge{name:raft.commit-us,node:n1,from:62s,until:80s}": ["avg > 2000000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n2,from:62s,until:80s}": ["avg > 2000000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n3,from:62s,until:80s}": ["avg < 50000"]
  "gauge{name:raft.commit-us,node:n4,from:62s,until:80s}": ["avg < 50000"]
  "gauge{name:raft.commit-us,node:n1,from:87s,until:100s}": ["avg > 1500000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n2,from:87s,until:100s}": ["avg > 1500000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n3,from:87s,until:100s}": ["avg < 50000"]
  "gauge{name:raft.commit-us,node:n4,from:87s,until:100s}": ["avg < 50000"]
  "gauge{name:bolt.free-pages,node:n1,from:54s,until:100s}": ["min > 90000"]
  "gauge{name:raft.commit-us,from:108s}": ["avg < 50000"]
  "gauge{name:bolt.free-pages,from:108s}": ["max < 20000"]
captions:
  "gauge{name:raft.commit-us,node:n1,from:62s,until:80s}": mean commit time under n1 (many free pages)
  "gauge{name:raft.commit-us,node:n3,from:62s,until:80s}": mean under n3 (few free pages)
  "gauge{name:raft.commit-us,from:108s}": mean after compaction
  compaction: compaction
expect: {library: "libraft 0.15.0"}
seeds: 1..4,13 # these seeds elect each of n1 to n4, before and after the kill
