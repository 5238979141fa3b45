extends: base/raft.yaml
squall: 2
name: wake-up-lost
description: >
  Planted: when the disk has finished a write and nothing else is finished yet, raft is not told until the next write
  is. The last entry before a pause of the load is then on two of three disks and not committed. The third node comes
  back from a partition with a higher term, and the next leader, which is libraft 0.15.0, gives it that entry of an older
  term and commits it by counting. Without the bug nothing is uncommitted by then.
labels: {plant: wake-up-lost, check: raft.commit-current-term}
system: {options: {groupCommit: false}}
load:
  steady:
    duration: 3s
    rate: 20/s
  later:
    executor: constant-arrival-rate
    startTime: 8s
    rate: 20/s
    arrivals: poisson
    workload: {recordCount: 20, requestDistribution: uniform, readProportion: 50%, updateProportion: 50%}
client: {retry: {maxAttempts: 1}}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, mode: one, selector: {role: follower}, at: 2s, duration: 4s}
checks:
  - always: {invariant: raft.commit-current-term}
expect: {violated: [raft.commit-current-term], library: "libraft 0.15.0"}
seeds: 1..10
