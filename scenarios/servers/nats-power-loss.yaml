squall: 2
extends: nats.yaml
name: nats-power-loss
summary: NATS JetStream loses acknowledged writes in a power loss
description: >
  Does a write survive once two of three replicas have acknowledged it? Not after a power loss, because
  JetStream acknowledges writes without a sync (nats-server issue 7564). One follower is down and
  misses some writes. The leader then crashes, the other follower loses power, and both followers
  restart. If that follower is only killed, its page cache keeps the writes.
  Writes are lost in about half of the runs, and in no control run.
labels: {class: durability, tier: server}
system: {groups: {nats: {options: {compare: null, stopSignal: null}}}}
time: {limit: 42s}
load:
  writes: {rate: 1/s, workload: {recordCount: 100, updateProportion: 100%, valueFormat: number}}
faults:
  - {name: lag, kind: NodeChaos, action: kill, selector: {role: follower}, at: 16s, duration: 7s}
  - {name: leader-down, kind: NodeChaos, action: kill, selector: {role: leader}, at: 22s, duration: forever}
  - {name: outage, kind: NodeChaos, action: power-loss, selector: {role: follower}, at: 22s, duration: 1s}
sweep:
  faults[2].action: [power-loss, kill]
expect: {violated: [no-lost-acked-write], cells: [action=power-loss]}
seeds: 2..10
