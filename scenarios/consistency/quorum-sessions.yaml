squall: 2
name: quorum-sessions
summary: A read quorum of 1 breaks read-your-writes and monotonic reads
description: >
  Do clients see their own writes with a read quorum of 1? No. Each key has 3 replicas and writes
  wait for 2, so a read can miss the last write, and values can go backward. With a read quorum of
  2, all session guarantees hold.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 11s, window: 100ms}
system: {model: quorum, nodes: 3, options: {writeQuorum: 2, observe: replicas}}
network: {default: {latency: 1ms, jitter: 10ms}}
load:
  users:
    executor: constant-vus
    vus: 20
    thinkTime: 20ms
    workload: {recordCount: 20, requestDistribution: uniform, readProportion: 70%, updateProportion: 30%}
client: {route: random}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 5s, duration: 1s}
checks:
  - always: convergence
  - always: {consistency: read-your-writes}
  - always: {consistency: monotonic-reads}
  - always: {consistency: pram}
  - always: {consistency: causal}
thresholds:
  "gauge{name:client.versions-behind}": ["avg < 1"]
sweep:
  system.options.readQuorum: [1, 2]
expect: {violated: [read-your-writes, monotonic-reads, pram, causal], cells: [readQuorum=1]}
seeds: 1..10
captions:
  readQuorum=1: read quorum 1
  readQuorum=2: read quorum 2
  "gauge{name:client.versions-behind}": mean lag in writes
