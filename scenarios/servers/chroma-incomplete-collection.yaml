squall: 2
extends: chroma-find-bugs.yaml
name: chroma-incomplete-collection
summary: A disk error leaves Chroma with a collection that never works
description: >
  Can a client create a collection again after a disk error? The second attempt succeeds, but the
  collection has no segments. Every request then fails with "Missing metadata segment", also after a
  restart. In the control, the error comes after the collection's creation.
labels: {class: durability, tier: server}
time: {limit: 5s}
faultMix: false
disk: null
faults:
  - {name: error, kind: IOChaos, action: fault, methods: [fsync], at: 0s, duration: 300ms}
  - {name: crash, kind: NodeChaos, action: kill, at: 2s, duration: 100ms}
checks:
  - always: {invariant: stays-writable}
sweep:
  error=faults.error.at: [0s, 1s]
expect: {violated: [stays-writable], cells: [error=0s]}
seeds: 1..2
captions:
  error=0s: error during the creation
  error=1s: error after the creation
