squall: 2
name: leadership-transfer-slow-disk
formerName: hand-over-to-whom
summary: libraft can transfer leadership to a follower with a slow disk
description: >
  Can libraft hand leadership to a node with a slow disk? Yes. Without a named target, it picks the
  first follower to which it has sent all entries. If that is the slow one, the success rate falls
  below 95%. If the slow disk is on another follower, it stays above 99.9%. Name the target to avoid
  this.
labels: {class: replication, tier: pr}
time: {warmup: 2s, limit: 30s}
system: {model: raft, nodes: 3}
load:
  steady: {rate: 100/s, workload: {updateProportion: 100%, recordCount: 100}}
client:
  timeout: 500ms
  retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 50ms, maxBackoff: 50ms, jitter: full}
faults:
  - {name: n3-leads, kind: AppChaos, signal: transfer, value: 3, selector: {role: leader}, at: 2s}
  - {name: slow-disk, kind: IOChaos, action: latency, selector: {node: n1}, methods: [fsync], delay: {latency: 400ms}, at: 5s, duration: forever}
  - {name: hand-over, kind: AppChaos, signal: transfer, value: 0, selector: {node: n3}, at: 10s}
checks:
  - always: {invariant: no-lost-acked-write}
  - sometimes: {probe: raft.transferred}
sweep: {faults.slow-disk.selector.node: [n1, n2]}
thresholds:
  "success{cell:node=n1}": ["rate < 95%"]
  "success{cell:node=n2}": ["rate > 99.9%"]
captions:
  node=n1: slow disk on the new leader
  node=n2: slow disk on a follower
  hand-over: leadership transfer
  n3-leads: leadership transfer
expect: {library: "libraft 0.15..0.18"}
seeds: 1..20
