extends: base/store.yaml
squall: 2
name: old-process-stays
description: >
  Planted: a node started again, and others keep the people of its old process. Heartbeats of the new one keep them alive, for ever.
labels: {plant: old-process-stays, check: model.always}
system:
  model: presence
client: {route: random}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, at: 6s, duration: 1s}
checks:
  - always: {invariant: presence.no-ghost-of-old-process}
expect: {violated: [presence.no-ghost-of-old-process]}
seeds: 1..5
