squall: 2
extends: redis-cluster.yaml
name: redis-cluster-torn-config
summary: A Redis 7.0 Cluster node does not start after a power loss tears nodes.conf
description: >
  Does a cluster node start after a power loss? Not always. Redis 7.0 overwrites nodes.conf in place, and
  syncs only some of its versions. A power loss can leave parts of two versions, and the node then exits
  with "corrupted cluster config file" (Redis issue 13353). After a kill at the same moment, it starts.
labels: {class: durability, tier: server}
time: {limit: 2500ms}
client: {callers: count}
load:
  writes: {workload: {valueFormat: number}}
faults:
  # The failover makes every node rewrite nodes.conf.
  - {name: failover, kind: AppChaos, signal: failover, selector: {role: follower}, at: 1s}
  - {name: outage, kind: NodeChaos, action: power-loss, mode: all, when: {fsync: "nodes.conf*", again: true}, between: [1s, 2s], duration: 100ms}
checks:
  - always: {invariant: process.runs}
sweep:
  faults.outage.action: [power-loss, kill]
accept: [failed-command: failover]  # the outage interrupts it on purpose
thresholds:
  success: ["rate > 5%"]
expect: {violated: [process.runs], cells: [action=power-loss], library: redis-server ..7.0}
seeds: 1..10
seedsPerBoot: 1
