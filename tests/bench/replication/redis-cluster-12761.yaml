# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/redis-cluster.yaml
name: redis-cluster-12761
description: >
  An upgraded node invents shard IDs for the nodes that still run Redis 7.0, and then rejects the nodes.conf in which it has
  saved them. The benchmark puts the new version into the option `upgrade`.
time: {limit: 8s}
system: {groups: {redis: {options: {upgrade: [redis-server, redis.conf]}}}}
faults:
  - {name: upgrade, kind: NodeChaos, action: upgrade, selector: {node: n4}, at: 1s}
  - {name: restart, kind: NodeChaos, action: kill, gracePeriod: 2s, selector: {node: n4}, at: 4s, duration: 100ms}
checks:
  - always: {invariant: process.replies}
seeds: 1..1
seedsPerBoot: 1
