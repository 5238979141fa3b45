squall: 2
name: raft-region-partition
formerName: region-cut
summary: Multi-region Raft serves only the majority side of a partition
description: >
  Five replicas run in Virginia (3), Ireland and California, and one region is partitioned for 20 s.
  Only clients on Virginia's side are served, even if others have a local replica. A lease read
  takes one round trip to the leader; a write adds one to the nearest majority. Latencies are AWS
  measurements by cloudping.co (2019). With `--set system.options.preVote=false`, rejoining replicas
  force an election. Writes are few because libraft 0.15.0 stalls above one write per round trip
  (see libraft-commit-stall).
labels: {class: replication, tier: pr}
time: {warmup: 10s, limit: 80s}
regions:
  virginia: {at: [38.9, -77.4]}
  ireland: {at: [53.3, -6.3]}
  california: {at: [37.4, -122.0]}
system:
  model: raft
  nodes: 5
  region: [virginia, virginia, virginia, ireland, california]
  options: {electionTimeout: 2s, heartbeatTimeout: 200ms, preVote: true, reads: lease}
network:
  links:
    - {between: [virginia, ireland], latency: {value: 64ms, roundTrip: true}}
    - {between: [virginia, california], latency: {value: 66ms, roundTrip: true}}
    - {between: [ireland, california], latency: {value: 146ms, roundTrip: true}}
client: {timeout: 1s, deadline: 3s}
load:
  virginia: {region: virginia, rate: 5/s, workload: &mostly-reads {readProportion: 90%}}
  ireland: {region: ireland, rate: 5/s, workload: *mostly-reads}
  california: {region: california, rate: 5/s, workload: *mostly-reads}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {region: ireland}, at: 30s, duration: 20s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: raft.election-safety}
  - always: {consistency: linearizable}
thresholds:
  "success{cell:cut=ireland,region:ireland}": ["rate < 80%"]
  "success{cell:cut=ireland,region:virginia}": ["rate > 90%"]
  "success{cell:cut=virginia,region:ireland}": ["rate < 80%"]
  "success{cell:cut=virginia,region:virginia}": ["rate > 90%"]
  "latency{region:ireland}": ["med >= 64ms"]
  "recovery{region:ireland}": ["max < 5s"]
  "recovery{region:virginia}": ["max < 5s"]
sweep:
  cut=faults.cut.selector.region: [ireland, virginia]
seeds: 1..10
