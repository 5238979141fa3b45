squall: 2
name: partition-merge-vs-raft
formerName: minute-apart
summary: "CAP trade-off: a merging store and Raft in a one-minute partition"
description: >
  Five nodes run in Virginia (3) and Ireland (2), and Ireland is partitioned for 1 min. A git-based
  merging store keeps serving both regions, but is not linearizable: reads are 1 s stale normally
  and up to 1 min stale in the partition, and writes conflict. Nodes converge seconds after healing.
  Raft (`model=raft`) has no stale reads or conflicts, but Ireland's clients get no service during
  the partition and wait about 100 ms otherwise.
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
expect: {violated: [linearizable], cells: [model=branch]}
seeds: 1..3
