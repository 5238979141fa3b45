squall: 2
extends: redis-sentinel.yaml
name: redis-sentinel-empty-primary
summary: A Redis primary without persistence restarts empty and wipes its replicas
description: >
  Do replicas protect the data of a primary without persistence? Not if it restarts before the
  Sentinels notice the crash. It is still the primary, and its replicas copy its empty data set.
  If it stays down for 4 s, a replica is promoted first, and the data survives.
labels: {class: replication, tier: server}
time: {limit: 10s}
load:
  writes: {workload: {valueFormat: number}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 2020ms, duration: 200ms}
sweep:
  faults[0].duration: [200ms, 4s]
expect: {violated: [no-lost-acked-write], cells: [duration=200ms]}
seeds: 1..10
captions:
  duration=200ms: down for 200 ms
  duration=4s: down for 4 s
