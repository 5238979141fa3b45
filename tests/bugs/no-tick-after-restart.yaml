extends: base/raft.yaml
squall: 2
name: no-tick-after-restart
description: >
  Planted: a node that comes back does not start its ticks. One such node is not missed; when all have been restarted
  nobody asks for an election any more, and the store is silent for ever although every process runs.
labels: {plant: no-tick-after-restart, check: recovers}
faults:
  - {name: restart, kind: NodeChaos, action: kill, mode: all, at: 4s, duration: 200ms}
checks:
  - eventually: {predicate: "goodput >= 0.8 * baseline", after: last-fault, within: 5s, name: recovers}
expect: {violated: [recovers]}
seeds: 1..5
