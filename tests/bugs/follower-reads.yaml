extends: base/raft.yaml
squall: 2
name: follower-reads
description: >
  Planted: any node answers a read from its own state. Followers learn of a commit one message later than the leader.
labels: {plant: follower-reads, check: linearizable strict-serializable sequential causal causal-convergence causal-memory pram read-your-writes monotonic-reads}
load: {steady: {rate: 300/s, workload: {recordCount: 3}}}
client: {route: random}
checks:
  - always: {consistency: linearizable}
  - always: {consistency: strict-serializable}
  - always: {consistency: sequential}
  - always: {consistency: causal}
  - always: {consistency: causal-convergence}
  - always: {consistency: causal-memory}
  - always: {consistency: pram}
  - always: {consistency: read-your-writes}
  - always: {consistency: monotonic-reads}
expect: {violated: [linearizable, strict-serializable, sequential, causal, causal-convergence, causal-memory, pram, read-your-writes, monotonic-reads]}
seeds: 1..10
