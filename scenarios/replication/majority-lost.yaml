squall: 2
name: majority-lost
summary: Forced recovery after quorum loss can lose acknowledged writes
description: >
  Is forced recovery after the loss of a quorum safe? Two of 3 nodes lose their disks, and an
  operator rebuilds the cluster from the survivor. If the survivor was cut off for 2 s before, the
  writes of that time are lost. If it was up to date, nothing is lost.
labels: {class: replication, tier: pr}
time: {warmup: 2s, limit: 40s}
system: {model: raft-sqlite, nodes: 3}
load:
  steady: {rate: 100/s, workload: {updateProportion: 50%, recordCount: 1000}}
client:
  timeout: 500ms
  retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 50ms, maxBackoff: 50ms, jitter: full}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 7s, duration: 2s}
  - {name: lost, kind: NodeChaos, action: wipe, mode: all, selector: {node: [n1, n2]}, at: 8s, duration: 10s}
  - {name: recover, kind: AppChaos, signal: recover, selector: {node: n3}, at: 12s, duration: 1s}
  - {name: add-n1, kind: AppChaos, signal: add, value: 1, selector: {role: leader}, at: 20s}
  - {name: assign-n1, kind: AppChaos, signal: assign, value: 1, selector: {role: leader}, at: 21s}
  - {name: add-n2, kind: AppChaos, signal: add, value: 2, selector: {role: leader}, at: 22s}
  - {name: assign-n2, kind: AppChaos, signal: assign, value: 2, selector: {role: leader}, at: 23s}
  - {name: lost-too, kind: NodeChaos, action: wipe, selector: {node: n3}, at: 28s, duration: forever}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: state-machine-agreement}
  - eventually: {predicate: "goodput >= 0.9 * baseline", within: 5s}
sweep: {faults.cut.duration: [10ms, 2s]}
captions:
  duration=10ms: survivor cut off for 10 ms
  duration=2s: survivor cut off for 2 s
expect: {violated: [no-lost-acked-write, state-machine-agreement], cells: [duration=2s]}
seeds: 1..20
