squall: 2
name: partition-merge-vs-raft
formerName: minute-apart
summary: "CAP trade-off: a merging store and Raft in a one-minute partition"
description: >
  What does a store give up when Ireland is cut off for 1 min? A merging store serves over 99.9% of
  Ireland's requests, but is not linearizable, and its reads are over 50 s stale. Raft is
  linearizable and never stale, but serves almost none of Ireland's requests during the partition.
  That leaves it under 45% over the whole run.
labels: {class: merging, tier: pr}
time: {warmup: 5s, limit: 100s}
regions:
  virginia: {at: [38.9, -77.4]}
  ireland: {at: [53.3, -6.3]}
system: {model: branch, nodes: 5, region: [virginia, virginia, virginia, ireland, ireland]}
network: {default: {tcpRetries: 5}}
client: {route: nearest, timeout: 1s, deadline: 3s}
load:
  virginia: {region: virginia, rate: 10/s, workload: &half {recordCount: 100, readProportion: 50%, updateProportion: 50%}}
  ireland: {region: ireland, rate: 10/s, workload: *half}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {region: ireland}, at: 20s, duration: 60s}
checks:
  - always: convergence
  - always: {consistency: linearizable}
sweep:
  system.model: [branch, raft]
  system.options: [{}, {electionTimeout: 2s, heartbeatTimeout: 200ms, preVote: true, reads: lease}]
  client.route: [nearest, leader]
zip: {road: [system.model, system.options, client.route]}
thresholds:
  "success{region:virginia,cell:model=branch}": ["rate > 99.9%"]
  "success{region:ireland,cell:model=branch}": ["rate > 99.9%"]
  "latency{cell:model=branch}": ["p(99) < 20ms"]
  "counter{name:branch.conflicts,from:79s,cell:model=branch}": ["count > 100"]
  "gauge{name:client.behind-us,cell:model=branch}": ["max > 50000000"]
  "success{region:virginia,cell:model=raft}": ["rate > 90%"]
  "success{region:ireland,cell:model=raft}": ["rate < 45%"]
  "latency{region:ireland,cell:model=raft}": ["med > 70ms"]
  "gauge{name:client.behind-us,cell:model=raft}": ["max < 1"]
captions:
  model=branch route=nearest: merging store
  model=raft route=leader: Raft
  "success{region:ireland}": success rate in Ireland over the whole run
  "gauge{name:client.behind-us}": maximum staleness of reads
expect: {violated: [linearizable], cells: [model=branch]}
seeds: 1..3
