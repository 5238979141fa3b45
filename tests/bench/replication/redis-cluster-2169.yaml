# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/redis-cluster.yaml
name: redis-cluster-2169
description: >
  A replica asks for votes with the epoch that it last heard from its primary. Here n1 raises its epoch
  while it is partitioned from the replicas. It then stays down. The other primaries deny each request, so the shard stays down too.
time: {limit: 14s}
client: {callers: count}
load:
  writes: {rate: 20/s}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n1}, target: {role: follower}, at: 1s, duration: 1s}
  - {name: bump-epoch, kind: AppChaos, signal: bump-epoch, selector: {node: n1}, at: 1050ms}
  - {name: crash, kind: NodeChaos, action: power-loss, selector: {node: n1}, at: 1900ms, duration: forever}
checks:
  - eventually: {name: recovers, predicate: goodput >= 0.9 * baseline, within: 9s}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
seedsPerBoot: 1
