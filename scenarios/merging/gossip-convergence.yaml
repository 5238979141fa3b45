squall: 2
name: gossip-convergence
formerName: rounds
summary: Gossip convergence time grows with the logarithm of cluster size
description: >
  The cluster is split in half for 20 s while clients write 500 new keys. Each node gossips with one
  peer per second on average. After healing, the time to converge grows only slowly from 4 to 64
  nodes, as predicted by `squall predict --law gossip nodes=64 apart=32`. Sending full states takes
  the same time as deltas and 3 times the bytes. gossip-convergence-1000-nodes is a larger version.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 35s}
system: {model: crdt, nodes: 4, options: {type: last-writer, interval: 1s, pauses: random}}
network: {default: {transport: datagram}}
client: {route: random, timeout: 1s, retry: {maxAttempts: 1}}
load:
  clients: {rate: 100/s, duration: 5s, workload: {recordCount: 1, readProportion: 0%, updateProportion: 0%, insertProportion: 100%}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, shape: halves, mode: all, at: 1s, duration: 20s}
checks:
  - always: convergence
  - always: sound-by-type
sweep:
  system.nodes: [4, 16, 64]
  system.options.send: [deltas, states]
thresholds:
  "gauge{name:nodes.agreed-after-us,from:21s,cell:nodes=4}": ["avg > 800000", "avg < 1400000"]
  "gauge{name:nodes.agreed-after-us,from:21s,cell:nodes=16}": ["avg > 1500000", "avg < 2400000"]
  "gauge{name:nodes.agreed-after-us,from:21s,cell:nodes=64}": ["avg > 2200000", "avg < 3200000"]
  "counter{name:gossip.sent-bytes}": ["count < 6000000"]
  "counter{name:gossip.sent-bytes,cell:nodes=64 send=deltas}": ["count < 1600000"]
  "counter{name:gossip.sent-bytes,cell:nodes=64 send=states}": ["count > 4000000"]
seeds: 1..20
