squall: 2
name: copysets
summary: Replica placement decides the risk of data loss in a power outage
description: >
  How does replica placement affect data loss if 1% of nodes fail at once? Among 1,000 nodes, random
  placement loses some chunk with a probability of about 85%. A window of 10 neighbors lowers that
  to 3%, and copysets to about 0.1%. Source: Cidon et al., "Copysets" (ATC 2013).
labels: {class: availability, tier: pr}
system: {model: raft, nodes: 3}
availability:
  placement: {policy: random}
sweep:
  availability.placement:
    - {name: random, policy: random, chunks: 8000, trials: 500}
    - {name: window-of-10, policy: window, scatter: 10, trials: 20000}
    - {name: copysets, policy: copysets, scatter: 10, trials: 20000}
    - {name: one-permutation, policy: copysets, scatter: 2, trials: 20000}
  thresholds:
    - "loss{service:random,machines:1000}": ["value > 83.9%", "value < 86.9%"]
      "loss{service:random,machines:5000}": ["value > 99.9%"]
    - "loss{service:window-of-10,machines:1000}": ["value > 2.66%", "value < 3.26%"]
      "loss{service:window-of-10,machines:5000}": ["value > 17.15%", "value < 17.75%"]
      "loss{service:window-of-10,machines:500}": ["value > 0.74%", "value < 1.34%"]
    - "loss{service:copysets,machines:1000}": ["value > 0.09%", "value < 0.14%"]
      "loss{service:copysets,machines:5000}": ["value > 0.72%", "value < 0.86%"]
    - "loss{service:one-permutation,machines:5000}": ["value > 0.13%", "value < 0.19%"]
  availability.placement.nodes: [500, 1000, 2000, 5000]
zip: {placements: [availability.placement, thresholds]}
expect: pass
seeds: 1..10
captions:
  nodes=500: 500 nodes
  nodes=1000: 1,000 nodes
  nodes=2000: 2,000 nodes
  nodes=5000: 5,000 nodes
