# How many replicas do I need for my availability target?
# Computes the downtime per year with 1, 3, 5 and 7 nodes, of which a majority must be up.
squall: 2
name: replicas
summary: How much downtime per year do 1, 3, 5 and 7 replicas have?
system: {model: raft, nodes: 3}

availability:
  life: {mean: 90d}   # MTTF: a node fails about 4 times per year
  repair: {mean: 4h}  # MTTR
  services:
    - {name: majority, needed: majority}
  # `exact` counts only node failures. `decompose` also runs the code and adds the failover time.
  estimator: exact

thresholds:
  # The target is less than 1 hour of downtime per year. A single node misses it.
  "downtime{service:majority}": ["value < 1h"]

sweep:
  system.nodes: [1, 3, 5, 7]
seeds: 1
