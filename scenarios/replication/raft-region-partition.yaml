squall: 2
name: raft-region-partition
formerName: region-cut
summary: Multi-region Raft serves only the majority side of a partition
description: >
  Who is still served when a region of a Raft cluster is cut off for 20 s? Three of 5 replicas are
  in Virginia, and the others in Ireland and California. Whether Ireland or Virginia is cut off,
  over 90% of Virginia's requests succeed, and under 80% of Ireland's. A local replica does not help
  the minority. Latencies are from cloudping.co (2019).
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
captions:
  cut=ireland: Ireland cut off
  cut=virginia: Virginia cut off
  "success{region:ireland}": success rate in Ireland
  "success{region:virginia}": success rate in Virginia
