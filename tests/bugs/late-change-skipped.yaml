extends: base/store.yaml
squall: 2
name: late-change-skipped
description: >
  Planted: a change that comes to a node behind a later one of its key is in the log, and not in the view.
labels: {plant: late-change-skipped, check: model.always}
system:
  model: living
client: {route: random}
checks:
  - always: {invariant: living.view-is-fold}
expect: {violated: [living.view-is-fold]}
seeds: 1..10
