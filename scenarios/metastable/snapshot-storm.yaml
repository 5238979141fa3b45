squall: 2
name: snapshot-storm
summary: A slow snapshot transfer causes endless Raft elections
description: >
  Can a slow snapshot transfer cause endless elections? Yes. Heartbeats queue behind the snapshot,
  so the member starts an election, and the transfer begins again. It never catches up, and no
  leader lasts. Pre-vote prevents this. Similar reports: hashicorp/raft issue 212 and baidu/braft
  issue 423.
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
  writes: {rate: 10/s, duration: 26s, workload: {updateProportion: 100%, recordCount: 100, requestDistribution: uniform, valueSize: 16KiB}}
  reads: {rate: 10/s, startTime: 28s, workload: {readProportion: 100%, updateProportion: 0%, recordCount: 100}}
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
captions:
  preVote=false: no pre-vote
  preVote=true: pre-vote
