squall: 2
name: partial-partitions
summary: Raft and primary-backup under Jepsen's partial partitions
description: >
  Which stores keep their writes under Jepsen's partial partitions? Five nodes are split into
  halves, a bridge or a ring. A primary that waits for one backup stays available, but its reads
  miss acknowledged writes. Raft loses none, and serves over 80% of requests. A primary that waits
  for all backups loses none, but serves under 80%.
labels: {class: replication, tier: pr}
time: {warmup: 2s, limit: 30s, window: 100ms}
system: {model: raft, nodes: 5}
load:
  web: {rate: 50/s, workload: {recordCount: 50, readProportion: 50%, updateProportion: 50%}}
client:
  count: 20
  deadline: 2s
  timeout: 500ms
  retry: {maxAttempts: 8, backoff: exponential, initialBackoff: 20ms, maxBackoff: 200ms, jitter: full}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, shape: bridge, mode: all, at: 5s, duration: 10s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
thresholds:
  "success{cell:store=#1:model}": ["rate > 80%"]
  "success{cell:store=#2:model}": ["rate > 95%"]
  "success{cell:store=#3:model}": ["rate < 80%"]
sweep:
  store=system:
    - {model: raft, nodes: 5}
    - {model: primary-backup, nodes: 5, options: {acks: one}}
    - {model: primary-backup, nodes: 5, options: {acks: all}}
  faults[0].shape: [halves, bridge, majorities-ring]
captions:
  "store=#1:model": Raft
  "store=#2:model": primary awaits one backup
  "store=#3:model": primary awaits all backups
  shape=halves: halves
  shape=bridge: bridge
  shape=majorities-ring: ring
expect: {violated: [no-lost-acked-write, linearizable], cells: [store=#2:model]}
seeds: 1..5
