extends: base/store.yaml
squall: 2
name: causes-forgotten
description: >
  Planted: a node does not say which facts it knew when it wrote another one. What was replaced stands beside what replaced it.
labels: {plant: causes-forgotten, check: read-your-writes}
system:
  model: facts
  nodes: 1
checks:
  - always: {consistency: read-your-writes}
expect: {violated: [read-your-writes]}
seeds: 1..5
