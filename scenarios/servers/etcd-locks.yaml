squall: 2
extends: etcd.yaml
name: etcd-locks
summary: An etcd lock without a fencing token does not exclude a paused holder
description: >
  Does an etcd lock guarantee mutual exclusion? Not by itself, as Jepsen reported in etcd issue 11457.
  A holder pauses for longer than its lease, another client acquires the lock, and both write. If each
  write is conditional on the lock's revision, etcd rejects the write of the former holder.
labels: {class: consistency, tier: server}
time: {limit: 10s}
client: {route: random, callers: count}
load:
  clients:
    rate: 20/s
    workload: {type: lock, recordCount: 2, lock: {pauseProportion: 40%, holdTime: 300ms}}
faults: []
checks:
  - always: {invariant: lock}
  - always: {invariant: lease}
  - always: {invariant: process.replies}
sweep:
  load.clients.workload.lock.fencing: [false, true]
expect: {violated: [lock], cells: [fencing=false]}
seeds: 1..10
