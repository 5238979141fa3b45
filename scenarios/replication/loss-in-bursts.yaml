squall: 2
name: loss-in-bursts
summary: Bursty packet loss deposes Raft leaders; uniform 1% loss does not
description: >
  Three nodes lose 1% of their messages in three patterns. TCP repairs single losses and bursts of
  4 within milliseconds. Bursts of 100 (the Gilbert-Elliott model of tc-netem) stall a connection
  for seconds: the retransmission timer doubles, and the link leaves its bad state only as messages
  are sent. Leaders are then deposed and writes fail.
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
  "success{cell:loss=1%}": ["rate > 99.5%"]
  "success{cell:loss=#2:gemodel}": ["rate > 99.5%"]
  "success{cell:loss=#3:gemodel}": ["rate < 97%"]
sweep:
  faults[0].loss: [1%, {gemodel: {pg: 0.25%, pb: 25%}}, {gemodel: {pg: 0.01%, pb: 1%}}]
captions:
  loss=1%: single losses
  "loss=#2:gemodel": bursts of 4
  "loss=#3:gemodel": bursts of 100
seeds: 1..10
