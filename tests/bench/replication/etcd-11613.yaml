# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/etcd.yaml
name: etcd-11613
description: A defragmentation reuses the file that a killed one has left, so deleted data returns.
time: {limit: 4s}
client: {route: random, callers: count}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200}
    commands: {add: etcdctl role add keep && etcdctl role add gone, delete: etcdctl role delete gone}
    compare: etcdctl role list
    commandTimeout: 1s
faults:
  - {name: add, kind: AppChaos, signal: add, selector: {node: n1}, at: 200ms}
  - {name: first, kind: AppChaos, signal: defragment, selector: {node: n3}, at: 700ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, when: {fsync: '*db.tmp*', count: 3}, duration: 100ms}
  - {name: delete, kind: AppChaos, signal: delete, selector: {node: n1}, at: 2s}
  - {name: second, kind: AppChaos, signal: defragment, selector: {node: n3}, at: 3s}
accept: [failed-command: first]
checks: [always: {invariant: process.agrees}]
seeds: 1..1
