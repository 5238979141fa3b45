squall: 2
name: partition-harvest-or-yield
formerName: harvest-or-yield
summary: During a partition, a store gives up completeness or availability
description: >
  Should a partitioned store serve incomplete results? Two of 5 nodes are cut off for 20 s. If any
  result will do, all requests succeed, but they cover under 88% of the data. If results must be
  complete, under 80% succeed. Fox and Brewer (1999) call the two measures yield and harvest.
labels: {class: merging, tier: pr}
time: {warmup: 5s, limit: 60s}
system: {model: living, nodes: 5}
network: {default: {tcpRetries: 5}}
client: {route: random, timeout: 1s, retry: {maxAttempts: 1}}
load:
  users: {rate: 40/s, arrivals: poisson, workload: {recordCount: 100, readProportion: 75%, updateProportion: 25%}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {node: [n4, n5]}, at: 15s, duration: 20s}
checks:
  - always: convergence
  - always: causal-delivery
  - always: {invariant: living.view-is-fold}
sweep:
  system.options.harvestMin: [0%, 50%, 100%]
thresholds:
  "yield{cell:harvestMin=0%}": ["rate == 100%"]
  "yield{cell:harvestMin=50%}": ["rate < 93%"]
  "yield{cell:harvestMin=100%}": ["rate < 80%"]
  "harvest{cell:harvestMin=0%}": ["rate < 88%"]
  "gauge{name:client.behind-us,cell:harvestMin=0%}": ["max > 15000000"]
  "gauge{name:client.behind-us,cell:harvestMin=100%}": ["max <= 3000000"]
  "gauge{name:harvest,from:19s,until:35s,cell:harvestMin=0%}": ["min == 400"]
  "gauge{name:harvest,from:19s,until:35s,cell:harvestMin=50%}": ["min == 600"]
  "gauge{name:harvest,from:45s}": ["min == 1000"]
  "counter{name:gossip.sent-deltas,until:15s}": ["count == 0"]
  "gauge{name:living.view-age-us,until:15s}": ["med < 600000"]
  "gauge{name:living.view-age-us,from:15s,until:36s,cell:harvestMin=0%}": ["max > 19000000"]
  "gauge{name:living.view-age-us,from:45s}": ["max < 1100000"]
seeds: 1..3
captions:
  harvestMin=0%: any result
  harvestMin=50%: at least half of the data
  harvestMin=100%: only complete results
  yield: share of requests served (yield)
  harvest: share of data covered (harvest)
