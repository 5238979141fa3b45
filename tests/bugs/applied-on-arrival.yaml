extends: base/raft.yaml
squall: 2
name: applied-on-arrival
description: >
  Planted: the leader's database has a transaction when it arrives, and not only when it is committed. A leader that is cut off goes on
  to answer reads under its lease, with what nobody else will ever have.
labels: {plant: applied-on-arrival, check: read-committed}
system:
  model: raft-sqlite
  options: {reads: lease}
load:
  steady:
    rate: 200/s
    workload: {type: list-append}
client: {route: round-robin, timeout: 200ms}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 5s, duration: 3s}
checks:
  - always: {consistency: read-committed}
expect: {violated: [read-committed]}
seeds: 1..10
