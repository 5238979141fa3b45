extends: base/raft.yaml
squall: 2
name: lease-never-expires
description: >
  Planted: a leader that once had a lease keeps it for its whole term, however long ago a majority answered. It stalls
  for four seconds and is cut off meanwhile; when it goes on it does not know yet that it has a successor, and answers
  reads from its own state.
labels: {plant: lease-never-expires, check: linearizable}
system:
  options: {electionTimeout: 500ms, reads: lease}
load:
  steady:
    workload: {recordCount: 5, readProportion: 50%, updateProportion: 50%}
client: {route: random, timeout: 100ms}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, mode: one, selector: {role: leader}, at: 3990ms, duration: 5s}
  - {name: stall, kind: NodeChaos, action: pause, mode: one, selector: {role: leader}, at: 4s, duration: 4s}
checks:
  - always: {consistency: linearizable}
expect: {violated: [linearizable]}
seeds: 1..10
