squall: 2
name: copysets
summary: Replica placement decides the risk of data loss in a power outage
description: >
  If 1% of nodes fail simultaneously, does any chunk lose all 3 replicas? Loss probabilities for
  1,000 and 5,000 nodes: random placement 85.4% and 100%; a ring window of 10, 2.96% and 17.45%; 5
  permutations 0.112% and 0.79%; 1 permutation 0.024% and 0.157%. These come from a separate
  simulation and match within 0.3 points. The formula 1 - (1 - q)^sets ignores overlap and gives
  3.20% and 19.1% for the ring. Source: Cidon et al., "Copysets" (ATC 2013), whose 22.8% uses a
  window of 11.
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
