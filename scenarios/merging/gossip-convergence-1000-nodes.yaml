squall: 2
name: gossip-convergence-1000-nodes
formerName: thousand-agree
extends: gossip-convergence.yaml
summary: "1,000 gossiping nodes converge 4.1 s after a partition"
description: >
  How long do 1,000 gossiping nodes take to converge after a partition? This is gossip-convergence
  with more keys and nodes. They take 3.5 to 4.7 s. Sending full states costs over 3 times the
  traffic of deltas. A run with 1,000 nodes needs gigabytes of memory.
labels: {class: merging, tier: soak}
load: {clients: {rate: 2000/s}}
sweep:
  system.nodes: [4, 16, 64, 256, 1000]
thresholds:
  "gauge{name:nodes.agreed-after-us,from:21s,cell:nodes=256}": ["avg > 2800000", "avg < 4000000"]
  "gauge{name:nodes.agreed-after-us,from:21s,cell:nodes=1000}": ["avg > 3500000", "avg < 4700000"]
  "counter{name:gossip.sent-bytes}": ["count < 3000000000"]
  "counter{name:gossip.sent-bytes,cell:nodes=64 send=deltas}": ["count < 30000000"]
  "counter{name:gossip.sent-bytes,cell:nodes=1000 send=deltas}": ["count < 600000000"]
  "counter{name:gossip.sent-bytes,cell:nodes=1000 send=states}": ["count > 1800000000"]
seeds: 1..8
captions:
  "gauge{name:nodes.agreed-after-us,from:21s}": mean time to converge
  "counter{name:gossip.sent-bytes}": gossip traffic per run
  send=deltas: deltas
  send=states: full states
  nodes=4: 4 nodes
  nodes=16: 16 nodes
  nodes=64: 64 nodes
  nodes=256: 256 nodes
  nodes=1000: 1,000 nodes
