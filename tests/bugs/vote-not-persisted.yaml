extends: base/raft.yaml
squall: 2
name: vote-not-persisted
description: >
  Planted: io_set_vote answers that the vote is stored without writing it. A node that is killed between two requests
  for its vote comes back with its term but without its vote, and votes for another candidate of the same term. Late
  messages and short crashes make it happen.
labels: {plant: vote-not-persisted, check: raft.vote-once}
time: {limit: 30s}
network:
  default: {latency: 20ms, jitter: 60ms, order: any}
faults:
  - {name: crashes, kind: NodeChaos, action: kill, mode: one, every: {mean: 150ms, distribution: exponential}, duration: 10ms, between: [1s, 19s]}
client: {timeout: 2s, deadline: 5s}  # the links are slow
checks:
  - always: {invariant: raft.vote-once}
knownDefects:
  - {check: raft.stays-available, library: "libraft 0.15.0", reason: "follows from the false acknowledgement (defects/false-acknowledgement)"}
expect: {violated: [raft.vote-once, "crash:SIGSEGV"]}
seeds: 1..50
