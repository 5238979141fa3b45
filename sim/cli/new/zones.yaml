# What do 5 replicas in 3 zones gain over 3?
# Computes the downtime per year of a majority quorum, and how much of it zone outages cause.
squall: 2
name: zones
summary: What do 5 replicas in 3 zones gain over 3 replicas?
system: {model: raft, nodes: 3}

availability:
  mttf: 90d  # mean time to failure of a node
  mttr: 4h   # mean time to repair it
  zones: {count: 3, mttf: 1y, mttr: 2h}  # the replicas are spread evenly over the zones
  # `exact` assumes instant failover. To measure failover on the real code, write `decompose`
  # and add a load:  load: {steady: {rate: 10/s}}
  estimator: exact

sweep:
  system.nodes: [3, 5]
seeds: 1
