# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
name: redis-15472
description: A replica that hears late of a planned failover keeps following the old primary, which is now a replica.
time: {warmup: 0s, limit: 8s}
system:
  model: process
  nodes: 5  # three primaries; n4 and n5 follow n1
  options:
    protocol: redis
    requires: {redis-server: redis-server, redis-cli: redis-tools}
    command:
      - sh
      - -c
      - |
        [ ${{index}} != 1 ] || [ -e nodes.conf ] || (sleep 0.1
          redis-cli --cluster create 10.0.0.1:6379 10.0.0.2:6379 10.0.0.3:6379 --cluster-yes
          for n in n4 n5; do redis-cli -h $n cluster meet 10.0.0.1 6379; done; sleep 2
          for n in n4 n5; do redis-cli -h $n cluster replicate $(redis-cli cluster myid); done) &
        exec redis-server --protected-mode no --save "" --repl-diskless-sync-delay 0 --cluster-enabled yes --cluster-node-timeout 1000
    ready: {port: 6379}
    probes: {won: Failover election won}
    commands: {failover: redis-cli -e cluster failover}
  settle: 8s
load:
  writes: {rate: 10/s, workload: {recordCount: 100, updateProportion: 80%}}
faults:
  - {name: slow-link, kind: NetworkChaos, action: delay, delay: 800ms, selector: {node: n4}, target: {node: n5}, at: 1250ms, duration: 1s}
  - {name: failover, kind: AppChaos, signal: failover, selector: {node: n4}, at: 1250ms}
checks:
  - always: {name: no-chain, command: "! redis-cli info replication | tr -d '\\r\\n' | grep 'role:slave.*connected_slaves:[1-9]'"}
seeds: 1..4
