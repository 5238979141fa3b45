squall: 2
name: snapshot-meets-election
summary: libraft 0.15.0 sends a stray message after installing a snapshot
description: >
  What if the leader dies while a follower writes a snapshot? With a slow disk, the follower becomes
  a candidate meanwhile. libraft 0.15.0 then reads the leader's address from reused memory, and
  sends a message to a server that does not exist. Sources: canonical/raft issues 339 and 343. The
  scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 2s, limit: 30s}
system:
  model: raft
  nodes: 3
  options: {snapshotThreshold: 64, snapshotTrailing: 16}
load:
  steady: {rate: 100/s, workload: {updateProportion: 100%, recordCount: 1000}}
faults:
  - {name: away, kind: NodeChaos, action: kill, selector: {role: follower}, at: 4s, duration: 6s}
  - {name: slow-disk, kind: IOChaos, action: latency, selector: {as: away}, path: raft.tmp, methods: [fsync], delay: {latency: 2s}, at: 10s, duration: 10s}
  - {name: leader-lost, kind: NodeChaos, action: kill, selector: {role: leader}, when: {fsync: raft.tmp, selector: {as: away}}, between: [10s, 30s], duration: 8s}
checks:
  - always: {invariant: raft.no-stray-message}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: no-lost-acked-write}
sweep: {"faults[1].delay.latency": [100ms, 2s]}
captions:
  latency=2s: disk latency 2 s
  latency=100ms: disk latency 100 ms
expect: {violated: [raft.no-stray-message], cells: [latency=2s], library: "libraft 0.15.0"}
seeds: 1..20
