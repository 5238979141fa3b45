extends: base/store.yaml
squall: 2
name: answers-not-checked
description: >
  Planted: a node takes what it is answered for what it asked for, without a look at the name. One provider lies, and
  clients read values that nobody has written.
labels: {plant: answers-not-checked, check: linearizable}
system:
  model: content
  nodes: 5
  options: {warm: 20, levels: 2, holders: 1, keep: false, pointerLife: 0s, staleReads: false}
client: {route: random}
faults:
  - {name: liar, kind: AppChaos, signal: lie, value: 1, selector: {node: n2}, at: 2s}
checks:
  - always: {consistency: linearizable}
expect: {violated: [linearizable]}
seeds: 1..5
