squall: 2
name: gossip-convergence
formerName: rounds
summary: Gossip convergence time grows with the logarithm of cluster size
description: >
  How does the time for gossip to converge grow with the cluster? The cluster is split in half for
  20 s while clients write. After healing, 4 nodes converge in about 1 s, and 64 nodes in about 3 s.
  Sending full states instead of deltas is no faster, and costs more traffic.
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
captions:
  "gauge{name:nodes.agreed-after-us,from:21s}": mean time to converge
  "counter{name:gossip.sent-bytes}": gossip traffic per run
  send=deltas: deltas
  send=states: full states
  nodes=4: 4 nodes
  nodes=16: 16 nodes
  nodes=64: 64 nodes
