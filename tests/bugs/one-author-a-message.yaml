extends: base/store.yaml
squall: 2
name: one-author-a-message
description: >
  Planted: messages are kept short, so a node tells of one author at a time what the other lacks. An answer may come before its question.
labels: {plant: one-author-a-message, check: causal-delivery}
system:
  model: crdt
  options: {interval: 200ms}
client: {route: random}
checks:
  - always: causal-delivery
expect: {violated: [causal-delivery]}
seeds: 1..5
