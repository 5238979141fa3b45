# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/redis-cluster.yaml
name: redis-cluster-1191
description: >
  If a primary returns quickly with an empty disk, it has a new id. The other nodes then stop monitoring the old id,
  and never mark it as failed. Its replica is not promoted, so the shard stays down.
time: {limit: 10s}
client: {callers: count}
system:
  groups:
    redis:
      options:
        replicas: {except: [n2]}  # Nobody adds the empty node to the cluster again.
        # This keeps the default delay of full synchronizations, so that the replica does not copy the empty node at once.
        command:
          - sh
          - -c
          - |
            [ ${{index}} != 1 ] || [ -e nodes.conf ] ||
              (sleep 0.1; redis-cli --cluster create ${{nodes "{address}:6379" " "}} --cluster-replicas 1 --cluster-yes) &
            exec redis-server --protected-mode no --save "" --appendonly yes --appendfsync always \
              --cluster-enabled yes --cluster-node-timeout 1000
load:
  writes: {rate: 20/s}
faults:
  - {name: wipe, kind: NodeChaos, action: wipe, selector: {node: n2}, at: 2s, duration: 100ms}
checks:
  - eventually: {name: recovers, predicate: goodput >= 0.9 * baseline, within: 6s}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
seedsPerBoot: 1
