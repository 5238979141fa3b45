squall: 2
name: snapshot-storm
description: >
  A member is back after twenty seconds, needs a snapshot of 1.6 MB, and has a link of 4 Mbit/s: three seconds. The
  leader's heartbeats wait behind the snapshot on the same connection, the member hears nothing for longer than an
  election time-out, and stands for election. Its higher term brings the leader down; the next one starts the snapshot
  from the beginning. Nothing is broken any more, the load is light, and there are some fourteen leaders in ninety seconds: the
  member never comes back, and a quarter of the operations fail. With pre-votes the same member asks first, is told that there is a
  leader, and gets its snapshot in peace. A link of 40 Mbit/s does as well. Reported of other implementations, too:
  hashicorp/raft issue 212, baidu/braft issue 423.
labels: {class: metastable, tier: pr}
time: {warmup: 2s, limit: 120s, cpuLimit: 60s}
system:
  model: raft
  nodes: 3
  options: {snapshotThreshold: 64, snapshotTrailing: 16}
network:
  links:
    - {between: [node=n3, node=n1], bandwidth: 4mbit}
    - {between: [node=n3, node=n2], bandwidth: 4mbit}
load:
  writes: {rate: 10/s, workload: {updateProportion: 100%, recordCount: 100, requestDistribution: uniform, valueSize: 16KiB}}
client:
  timeout: 1s
  retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
faults:
  - {name: away, kind: NodeChaos, action: kill, selector: {node: n3}, at: 10s, duration: 20s}
checks:
  - always: {invariant: members-caught-up}
  - always: {invariant: leader-stays}
sweep: {system.options.preVote: [false, true]}
expect: {violated: [members-caught-up, leader-stays], cells: [preVote=false]}
seeds: 1..20
