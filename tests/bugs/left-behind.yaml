extends: base/raft.yaml
squall: 2
name: left-behind
description: >
  Planted: a node that comes back gives its number one too high, so the leader never learns what it has and sends it nothing
  new. Clients are served by the two others all the time; the next fault would be one too many.
labels: {plant: sender-one-off, check: members-caught-up}
system: {options: {snapshotThreshold: 50, snapshotTrailing: 10}}
faults:
  - {name: restart, kind: NodeChaos, action: kill, mode: one, selector: {role: follower}, at: 4s, duration: 2s}
checks:
  - always: {invariant: members-caught-up}
expect: {violated: [members-caught-up]}
seeds: 1..5
