squall: 2
extends: etcd.yaml
name: etcd-early-acknowledgement
summary: A single etcd member loses an acknowledged write in a power loss (etcd issue 14370)
description: >
  Is a write durable when a cluster of one member acknowledges it? Not before etcd 3.4.21, which
  responds while it still syncs the write-ahead log. The power fails repeatedly, 2 ms into an fsync of 5 ms.
  etcd 3.4.16 loses the write, and Debian's etcd 3.4.23 has not acknowledged it.
labels: {class: defect, tier: server}
time: {limit: 8s}
system:
  nodes: 1
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 10, ETCD_ELECTION_TIMEOUT: 100}  # for fast restarts
    requires: {etcd-3.4.16: etcd 3.4.16 from conda-forge (make servers)}
disk: {default: {fsync: 5ms}}
load:
  clients: {rate: 20/s, workload: {type: register, valueFormat: number, recordCount: 1000, requestDistribution: uniform, updateProportion: 100%}}
client: {route: random, callers: count, timeout: 100ms, deadline: 100ms}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, when: {fsync: "*.wal", count: 10, after: 2ms, again: true}, duration: 50ms}
checks:
  - always: {invariant: no-lost-acked-write}
sweep:
  system.options.command: [[etcd-3.4.16], [etcd]]
expect:
  violated: [no-lost-acked-write]
  cells: [etcd-3.4.16]
  library: [etcd 3.4.21..3.4, etcd 3.5.5..]  # the control must have the fix
seeds: 1..10
captions:
  "command=[etcd-3.4.16]": etcd 3.4.16
  "command=[etcd]": etcd with the fix
