extends: base/raft.yaml
squall: 2
name: acknowledged-before-written
description: >
  Planted: the writer of the log tells raft that entries are on the disk, and writes them afterwards. Nothing goes wrong
  here, no client could notice: the white-box oracle compares every commit with what the disks of a majority hold.
labels: {plant: acknowledged-before-written, check: raft.committed-durable}
time: {limit: 4s}
checks:
  - always: {invariant: raft.committed-durable}
expect: {violated: [raft.committed-durable]}
seeds: 1..5
