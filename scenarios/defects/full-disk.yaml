squall: 2
name: full-disk
summary: A libraft 0.15.0 leader does not recover from a full disk, and later crashes
description: >
  Does a libraft 0.15.0 cluster survive a disk that is full for 15 s? On a follower, it is harmless.
  A leader keeps leading, fails requests even after space returns, and then crashes. Version 0.18
  steps down instead (canonical/raft pull 321). The scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 2s, limit: 50s, cpuLimit: 60s}
system:
  model: raft
  nodes: 3
  options: {snapshotThreshold: 128, snapshotTrailing: 64}
load:
  writes: {rate: 100/s, workload: {updateProportion: 80%, recordCount: 200, valueSize: 1KiB}}
client:
  retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
faults:
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, selector: {role: leader}, methods: [write], at: 8s, duration: 15s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: no-lost-acked-write}
  - eventually: {predicate: "goodput >= 0.8 * baseline", within: 20s}
sweep: {faults.full.selector.role: [leader, follower]}
expect: {violated: ["crash:SIGABRT", "crash:SIGSEGV", recovers], cells: [role=leader], library: "libraft 0.15.0"}
seeds: 1..20
captions:
  role=leader: full disk on the leader
  role=follower: full disk on a follower
