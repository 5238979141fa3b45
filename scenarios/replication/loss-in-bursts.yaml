squall: 2
name: loss-in-bursts
summary: Bursty packet loss fails Raft requests; uniform 1% loss does not
description: >
  Does it matter to Raft whether packet loss comes in bursts? Three nodes lose 1% of their messages.
  TCP repairs single losses and bursts of 4, and over 99% of requests succeed. Bursts of 100 stall
  a connection for so long that the success rate falls below 97%.
labels: {class: replication, tier: pr}
time: {warmup: 5s, limit: 40s}
system: {model: raft, nodes: 3}
network: {default: {latency: 1ms}}
load:
  web: {rate: 200/s, arrivals: poisson, workload: {updateProportion: 100%}}
client: {timeout: 5s, deadline: 5s}
faults:
  - {name: loss, kind: NetworkChaos, action: loss, mode: all, direction: both, loss: 1%, at: 5s, duration: forever}
checks:
  - always: {invariant: no-lost-acked-write}
thresholds:
  "success{cell:loss=1%}": ["rate > 99%"]
  "success{cell:loss=#2:gemodel}": ["rate > 99%"]
  "success{cell:loss=#3:gemodel}": ["rate < 97%"]
sweep:
  faults[0].loss: [1%, {gemodel: {pg: 0.25%, pb: 25%}}, {gemodel: {pg: 0.01%, pb: 1%}}]
captions:
  loss=1%: single losses
  "loss=#2:gemodel": bursts of 4
  "loss=#3:gemodel": bursts of 100
seeds: 1..10
