squall: 2
name: region-partition-eight-stores
formerName: one-partition
summary: "Eight stores in a partition: availability, staleness, data loss"
description: >
  Which stores stay available when three regions are cut off from each other for 1 min, and at what
  price? Consensus, a quorum store and a single server serve only one region, but lose no write and
  are never stale. The asynchronous primary and the merging stores serve everywhere, with reads that
  are over 50 s stale. Two of them lose writes: the asynchronous primary and the git store.
labels: {class: merging, tier: pr, recommended: "yes"}
time: {warmup: 5s, limit: 130s}
regions:
  virginia: {at: [38.9, -77.4]}
  ireland: {at: [53.3, -6.3]}
  singapore: {at: [1.35, 103.8]}
system: {model: raft-sqlite, nodes: 5, region: [virginia, virginia, virginia, ireland, singapore]}
network: {default: {tcpRetries: 5}}
client: {timeout: 1s, deadline: 3s}
load:
  virginia: {region: virginia, rate: 10/s, duration: 85s, workload: &half {recordCount: 100, readProportion: 50%, updateProportion: 50%}}
  ireland: {region: ireland, rate: 10/s, duration: 85s, workload: *half}
  singapore: {region: singapore, rate: 10/s, duration: 85s, workload: *half}
faults:
  - {name: ireland-apart, kind: NetworkChaos, action: partition, mode: all, selector: {region: ireland}, at: 20s, duration: 60s}
  - {name: singapore-apart, kind: NetworkChaos, action: partition, mode: all, selector: {region: singapore}, at: 20s, duration: 60s}
sweep:
  labels.store:
    - consensus (SQLite on Raft)
    - SQLite on one server
    - primary and backups, all must have it
    - primary and backups, asynchronous
    - quorum of 3 in 5
    - branches that merge (git)
    - CRDT by gossip
    - living database
  system.model: [raft-sqlite, sqlite-single, primary-backup, primary-backup, quorum, branch, crdt, living]
  system.options:
    - {electionTimeout: 2s, heartbeatTimeout: 200ms, preVote: true}
    - {}
    - {acks: all, leaseTimeout: 2s}
    - {acks: async, leaseTimeout: 2s, fencing: false}
    - {replicas: 5, writeQuorum: 3, readQuorum: 3, replicaTimeout: 500ms}
    - {}
    - {}
    - {}
  system.nodes: [5, 1, 5, 5, 5, 5, 5, 5]
  system.region:
    - &five [virginia, virginia, virginia, ireland, singapore]
    - virginia
    - *five
    - *five
    - *five
    - *five
    - *five
    - *five
  client.route: [leader, leader, leader, nearest, nearest, nearest, nearest, nearest]
zip: {store: [labels.store, system.model, system.options, system.nodes, system.region, client.route]}
thresholds:
  "success{cell:asynchronous}": ["rate > 95%"]
  "success{cell:branches}": ["rate > 99.9%"]
  "success{cell:gossip}": ["rate > 99.9%"]
  "success{cell:living}": ["rate > 99.9%"]
  "counter{name:client.lost-writes,cell:consensus}": ["count < 1"]
  "counter{name:client.lost-writes,cell:one server}": ["count < 1"]
  "counter{name:client.lost-writes,cell:must have it}": ["count < 1"]
  "counter{name:client.lost-writes,cell:asynchronous}": ["count > 10"]
  "counter{name:client.lost-writes,cell:quorum}": ["count < 1"]
  "counter{name:client.lost-writes,cell:branches}": ["count > 10"]
  "counter{name:client.lost-writes,cell:gossip}": ["count < 1"]
  "counter{name:client.lost-writes,cell:living}": ["count < 1"]
  "gauge{name:client.behind-us,cell:consensus}": ["max < 1"]
  "gauge{name:client.behind-us,cell:one server}": ["max < 1"]
  "gauge{name:client.behind-us,cell:must have it}": ["max < 1"]
  "gauge{name:client.behind-us,cell:asynchronous}": ["max > 50000000"]
  "gauge{name:client.behind-us,cell:quorum}": ["max < 1"]
  "gauge{name:client.behind-us,cell:branches}": ["max > 50000000"]
  "gauge{name:client.behind-us,cell:gossip}": ["max > 50000000"]
  "gauge{name:client.behind-us,cell:living}": ["max > 50000000"]
  "success{cell:consensus,region:virginia}": ["rate > 85%"]
  "success{cell:consensus,region:ireland}": ["rate < 35%"]
  "success{cell:one server,region:ireland}": ["rate < 35%"]
  "success{cell:must have it,region:virginia}": ["rate < 35%"]
  "success{cell:quorum,region:virginia}": ["rate > 99%"]
  "success{cell:quorum,region:ireland}": ["rate < 35%"]
  "harvest{cell:living}": ["rate < 70%"]
  "counter{name:branch.conflicts,cell:branches}": ["count > 100"]
  "counter{name:crdt.conflicts,cell:gossip}": ["count > 100"]
  "counter{name:living.conflicts,cell:living}": ["count > 100"]
  "gauge{name:nodes.agreed-after-us,cell:consensus}": ["max < 40000000"]
  "gauge{name:nodes.agreed-after-us,cell:must have it}": ["max < 40000000"]
  "gauge{name:nodes.agreed-after-us,cell:asynchronous}": ["max < 40000000"]
  "gauge{name:nodes.agreed-after-us,cell:branches}": ["max < 40000000"]
  "gauge{name:nodes.agreed-after-us,cell:gossip}": ["max < 40000000"]
  "gauge{name:nodes.agreed-after-us,cell:living}": ["max < 40000000"]
expect: pass
seeds: 1
captions:
  success: success rate
  "counter{name:client.lost-writes}": number of lost writes per run
  "gauge{name:client.behind-us}": maximum staleness of reads
