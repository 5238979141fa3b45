squall: 2
extends: nats.yaml
name: nats-diverging-replica
summary: A deposed JetStream leader applies an uncommitted entry and loses acknowledged writes
description: >
  Does a deposed leader discard its uncommitted entries? Not the first one in nats-server 2.9.10.
  The leader's messages are held back while it takes writes, and the others elect a new leader. On
  the term conflict, processAppendEntry calls truncateWAL(ae.pterm, ae.pindex), which keeps the
  conflicting entry. The old leader applies it, and logs "skipping message" for the committed write
  with that sequence number. Two orderly stops make it the leader again, so that reads show the
  loss. In the control, the delay is too short for an election. Deleting the conflicting entry removes
  most of the failures. nats-server pull request 5957 fixes a similar case.
labels: {class: defect, tier: server}
system: {groups: {nats: {options: {compare: null}}}}
time: {limit: 28s}
load:
  writes: {rate: 2/s, workload: {recordCount: 1000, updateProportion: 100%, valueFormat: number}}
faults:
  - {name: isolate, kind: NetworkChaos, action: clog, direction: both, selector: {role: leader}, at: 1s, duration: 10s}
  - {name: lag, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {role: follower}, at: 10900ms, duration: 4s}
  - {name: leader-down, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {role: leader}, at: 14500ms, duration: forever}
sweep:
  faults.isolate.duration: [10s, 200ms]
thresholds:
  success: ["rate > 5%"]
expect:
  violated: [no-lost-acked-write]
  cells: [duration=10s]
  library: nats-server ..2.10.22  # 2.10.23 has pull request 5957
seeds: 2..10
captions:
  duration=10s: deposed leader
  duration=200ms: briefly isolated leader
