squall: 2
extends: nats.yaml
name: nats-raft-reset
summary: A re-elected JetStream leader makes the replicas delete their Raft logs
description: >
  Can a JetStream server safely become leader a second time? Not in nats-server 2.9.10. An isolated
  leader numbers the writes that it proposes, and keeps that counter (mset.clseq) when it is deposed.
  Once it is re-elected, its next write has too high a number. Each replica logs "last sequence
  mismatch", and resetClusteredState deletes its Raft log and term. A replica that was down then
  wins an election with its old log, and the writes since are lost. In the control, the isolated
  leader receives no writes.
labels: {class: defect, tier: server}
system: {groups: {nats: {options: {compare: null}}}}
time: {limit: 40s}
load:
  writes: {rate: 4/s, duration: 4s, workload: {recordCount: 1000, updateProportion: 100%, valueFormat: number}}
  later: {rate: 1/s, startTime: 15s, duration: 11s, target: app, workload: {recordCount: 1000, updateProportion: 100%}}
faults:
  - {name: isolate, kind: NetworkChaos, action: clog, direction: both, selector: {role: leader}, at: 1100ms, duration: 10s}
  - {name: hand-over, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {role: leader}, at: 14s, duration: 14s}
  - {name: leader-down, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {role: leader}, at: 27s, duration: forever}
sweep:
  load.writes.duration: [4s, 1s]
thresholds:
  success: ["rate > 5%"]
expect:
  violated: [no-lost-acked-write]
  cells: [duration=4s]
  library: nats-server ..2.10.11  # 2.10.12 clears mset.clseq when the leader steps down
seeds: 3..10
captions:
  duration=4s: writes to the isolated leader
  duration=1s: no writes to it
