# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/redis-cluster.yaml
name: redis-cluster-965
description: >
  A replica that learns its primary's new address from a third node keeps replicating from the old address.
  Here a primary restarts with a new address while it is partitioned from the replicas. After the partition,
  the cluster considers both nodes healthy, but the replica never receives another write.
time: {limit: 8s}
client: {callers: count}
system:
  groups:
    redis: {options: {wait: 1, environment: {APPENDONLY: "yes"}}}
load:
  writes: {rate: 20/s}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: redis-1}, target: {node: [redis-4, redis-5, redis-6]}, at: 1s, duration: 3s}
  - {name: move, kind: NodeChaos, action: kill, newAddress: true, selector: {node: redis-1}, at: 1100ms, duration: 100ms}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
seedsPerBoot: 1
