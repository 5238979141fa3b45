extends: base/raft.yaml
squall: 2
name: sender-one-off
description: >
  Planted: after a restart a node takes the sender of a message for the one after it, so its answers go to the wrong
  member, and those to the last member go to nobody.
labels: {plant: sender-one-off, check: raft.no-stray-message}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, at: 3s, duration: 500ms}
checks:
  - always: {invariant: raft.no-stray-message}
expect: {violated: [raft.no-stray-message, "crash:SIGSEGV"]}
seeds: 1..20
