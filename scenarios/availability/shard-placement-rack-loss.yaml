squall: 2
name: shard-placement-rack-loss
formerName: thirty-shards
summary: Rack-aware placement keeps 30 Raft shards up through a rack loss
description: >
  Does placement matter when a third of all machines is lost? Thirty shards have 3 replicas each. If
  each shard loses only one replica, as with rack-aware placement, all keep serving. If random
  machines are lost, 15% to 35% of requests fail. If replicas share a rack, a third of the shards is
  lost.
labels: {class: availability, tier: pr}
time: {warmup: 10s, limit: 15s}
regions: {rack-1: {}, rack-2: {}, rack-3: {}}
system:
  groups:
    - {name: shard, model: raft, nodes: 3, copies: 30, region: [rack-1, rack-2, rack-3]}
  zones: [{name: whole-shards, nodes: 30}, {name: others}]
load:
  users: {rate: 300/s, workload: {recordCount: 300}}
client: {timeout: 500ms, deadline: 1s, retry: {maxAttempts: 10, backoff: fixed, initialBackoff: 100ms}}
faults:
  - {name: dead, kind: NodeChaos, action: power-loss, mode: all, selector: {region: rack-1}, at: 4s, duration: forever}
sweep:
  labels.dead: [one of each shard, any third, whole shards]
  faults.dead.selector: [{region: rack-1}, {group: shard}, {zone: whole-shards}]
  faults.dead.mode: [all, fixed, all]
  faults.dead.value: [null, 30, null]
zip: {dead: [labels.dead, faults.dead.selector, faults.dead.mode, faults.dead.value]}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: raft.election-safety}
# The data of a stopped shard can be checked only if its machines return after the run.
accept: [ignored-key: faults.dead.duration]
thresholds:
  "worst-shard{cell:one of each}": ["min >= 99%"]
  "shards-out{cell:whole shards}": ["min > 33%", "max < 34%"]
  "success{cell:any third}": ["rate > 65%", "rate < 85%"]
  "success{cell:whole shards}": ["rate > 60%", "rate < 70%"]
seeds: 1..5
captions:
  success: success rate
  shards-out: share of unavailable shards
