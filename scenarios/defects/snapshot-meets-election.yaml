squall: 2
name: snapshot-meets-election
description: >
  A follower that was away gets a snapshot, and while its slow disk writes it, the leader dies. The follower waits, stands
  for election, and is a candidate when the snapshot is on its disk. libraft 0.15.0 then reports to the leader whose
  address it kept, in memory that a candidate uses for its votes: the answer goes to a server that does not exist. Here
  it is a message to nobody; in a real process that number is a pointer. The fault waits for the sync of the snapshot
  and not for a time, so that it strikes in every seed. The control is a disk that is done before anybody loses patience.
  Known as canonical/raft issues 339 and 343, fixed after 0.15.0; skipped with another version.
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
expect: {violated: [raft.no-stray-message], cells: [latency=2s], library: "libraft 0.15.0"}
seeds: 1..20
