squall: 2
name: leadership-transfer-slow-disk
formerName: hand-over-to-whom
summary: libraft can transfer leadership to a follower with a slow disk
description: >
  The leader transfers leadership without naming a target, and one follower's fsync takes 400 ms.
  libraft picks the first follower to which it has sent all entries, whether or not they are stored.
  If n2 is the slow one, clients are unaffected. If it is n1, nearly half of all requests fail from
  then on. Name the target (`value: 2`) to avoid this. libraft 0.18 waits until the target has
  stored everything, but chooses it the same way (canonical/raft pull 477). libraft 0.22 prefers a
  follower that has stored everything.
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
  node=n1: slow disk on the new leader n1
  node=n2: slow disk on the follower n2
expect: {library: "libraft 0.15..0.18"}
seeds: 1..20
