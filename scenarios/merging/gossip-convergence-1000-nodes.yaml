squall: 2
name: gossip-convergence-1000-nodes
formerName: thousand-agree
extends: gossip-convergence.yaml
summary: "1,000 gossiping nodes converge 4.1 s after a partition"
description: >
  Extends gossip-convergence to 10,000 keys and up to 1,000 nodes. They converge in 4.1 s, as theory
  predicts, against 1.1 s for 4 nodes. Deltas cost about 0.4 MB per node at any size, and full
  states 5 times as much. A run with 1,000 nodes needs gigabytes of memory.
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
