squall: 2
extends: etcd.yaml
name: etcd-stale-read
summary: A deposed etcd leader serves a stale linearizable read (etcd issue 20418)
description: >
  Can a linearizable read be stale? In etcd 3.4.20 to 3.4.41 it can. Messages to the leader arrive
  later and later, so followers repeat their ReadIndex requests under the same ID. Then the leader's
  own messages stop, and the others elect a new one. Late heartbeat responses for an old ID confirm
  newer reads on the old leader. Without the delay, all reads are linearizable.
labels: {class: defect, tier: server}
time: {limit: 13s}
load:
  clients: {workload: {type: register, valueFormat: number, recordCount: 2, updateProportion: 40%}}
client: {route: random, callers: count, timeout: 3s, deadline: 3s}
sweep:
  trigger=faults:
    - - {name: slow, kind: NetworkChaos, action: delay, direction: from, selector: {role: leader}, delay: 800ms, at: 0s, duration: 12s}
      - {name: slow2, kind: NetworkChaos, action: delay, direction: from, selector: {as: slow}, delay: 800ms, at: 1s, duration: 11s}
      - {name: slow3, kind: NetworkChaos, action: delay, direction: from, selector: {as: slow}, delay: 800ms, at: 2s, duration: 10s}
      - {name: slow4, kind: NetworkChaos, action: delay, direction: from, selector: {as: slow}, delay: 800ms, at: 3s, duration: 9s}
      - {name: mute, kind: NetworkChaos, action: clog, direction: to, selector: {as: slow}, at: 8s, duration: 4s}
    - - {name: mute, kind: NetworkChaos, action: clog, direction: to, selector: {role: leader}, at: 8s, duration: 4s}
thresholds:
  success: ["rate > 25%"]
  "success{cell:trigger=mute}": ["rate > 50%"]
expect:
  violated: [linearizable]
  cells: [trigger=slow]
  library: [etcd 3.4.20..3.4.41, etcd 3.5.0..3.5.27, etcd 3.6.0..3.6.8]
seeds: 1..10
captions:
  trigger=slow+slow2+slow3+slow4+mute: growing delay
  trigger=mute: no delay
