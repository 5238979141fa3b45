extends: base/store.yaml
squall: 2
name: writes-apart
description: >
  Planted: as in looks-apart, the reads of a transaction see different commits. So one sees the second write of a client,
  and not its first, nor what that client had read.
labels: {plant: looks-apart, check: monotonic-writes writes-follow-reads}
system:
  model: sqlite-single
  nodes: 1
  options: {readers: 4}
load:
  steady:
    rate: 400/s
    workload: {type: rw-register, recordCount: 3, minSteps: 3, maxSteps: 6, writesPerKey: unlimited}
checks:
  - always: {consistency: monotonic-writes}
  - always: {consistency: writes-follow-reads}
expect: {violated: [monotonic-writes, writes-follow-reads]}
seeds: 1..20
