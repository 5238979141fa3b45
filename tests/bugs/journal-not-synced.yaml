extends: base/store.yaml
squall: 2
name: journal-not-synced
description: >
  Planted: the file system under SQLite does not sync the rollback journal. After a power loss in the middle of a commit
  the database holds half of it and the journal that would undo it is not there.
labels: {plant: journal-not-synced, check: sqlite.integrity}
system:
  model: sqlite-single
  nodes: 1
  options: {journal: delete, synchronous: full}
disk:
  default: {sector: 512B}
load:
  steady:
    rate: 200/s
    workload: {recordCount: 500, readProportion: 0%, updateProportion: 100%}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 1s, distribution: exponential}, between: [2s, 10s], duration: 50ms}
checks:
  - always: {invariant: sqlite.integrity}
expect: {violated: [sqlite.integrity]}
seeds: 1..30
