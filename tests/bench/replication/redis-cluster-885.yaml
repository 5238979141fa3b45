# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/redis-cluster.yaml
name: redis-cluster-885
description: >
  A replica that moves to another primary keeps its old replication offset until it has synchronized.
  Here n5 moves to n2, which it cannot reach, and n2 crashes. The old offset ranks n5 above the complete replica,
  so n5 wins the election without any of the shard's data.
time: {limit: 9s}
client: {callers: count}
system:
  groups:
    redis:
      options:
        wait: 1
        environment: {APPENDONLY: "yes"}
        commands:
          move: redis-cli -e cluster replicate $(redis-cli cluster nodes | grep -F ' 10.0.0.2:' | cut -c1-40)
load:
  writes: {rate: 20/s}
faults:
  - {name: slow-sync, kind: NetworkChaos, action: partition, ports: 6379, selector: {node: n5}, target: {node: n2}, at: 2900ms, duration: 1s}
  - {name: move, kind: AppChaos, signal: move, selector: {node: n5}, at: 3s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 3200ms, duration: 4s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 5%"]
seeds: 2..2
seedsPerBoot: 1
