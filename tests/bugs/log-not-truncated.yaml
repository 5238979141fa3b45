extends: base/raft.yaml
squall: 2
name: log-not-truncated
description: >
  Planted: a follower whose entries conflict with the leader's forgets to cut them off its file and writes the new ones
  over them. What is left of the old ones behind the new ones is found at the next start: entries of a term that is older
  than that of the entry before them.
labels: {plant: log-not-truncated, check: raft.log-matching}
system: {options: {groupCommit: false}}
load:
  steady:
    workload: {recordCount: 20, readProportion: 0%, updateProportion: 100%}
faults:
  - {name: split, kind: NetworkChaos, action: partition, mode: one, selector: {role: leader}, every: {mean: 2s, distribution: exponential}, duration: 800ms, between: [2s, 10s]}
  - {name: crashes, kind: NodeChaos, action: kill, mode: one, every: {mean: 300ms, distribution: exponential}, duration: 50ms, between: [2s, 10s]}
  - {name: lull, kind: LoadChaos, factor: 0%, every: 1s, duration: 700ms, between: [2s, 10s], everyFrom: end}
checks:
  - always: {invariant: raft.log-matching}
expect: {violated: [raft.log-matching]}
seeds: 1..50
