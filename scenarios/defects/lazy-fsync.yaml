squall: 2
name: lazy-fsync
summary: Acknowledging before fsync loses Raft writes in one power loss
description: >
  Can one power loss lose Raft writes if the log is not synced? Yes. A node forgets entries that it
  has acknowledged, and then forms a majority with two nodes that never had them. With fsync,
  nothing is lost. Jepsen found the same in NATS JetStream 2.12.1 (nats-io/nats-server issues 7564
  and 7567).
labels: {class: defect, tier: pr}
time: {warmup: 2s, limit: 40s}
system: {model: raft, nodes: 5}
load:
  writes: {rate: 100/s, workload: {updateProportion: 80%, recordCount: 200}}
client: {timeout: 500ms, retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}}
faults:
  - {name: first-two, kind: NetworkChaos, action: partition, mode: all, clients: true, selector: {node: [n1, n2]}, at: 8s, duration: 7s}
  - {name: power, kind: NodeChaos, action: power-loss, selector: {node: n3}, at: 14s, duration: 1s}
  - {name: other-two, kind: NetworkChaos, action: partition, mode: all, clients: true, selector: {node: [n4, n5]}, at: 14500ms, duration: 9s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: no-lost-acked-write}
sweep:
  system.options.noSync: [true, false]
knownDefects:
  - {check: "crash:SIGABRT", library: "libraft 0.22", reason: "at the conflicting entry, recvAppendEntries and recvCb both free the message"}
expect:
  violated: [raft.committed-durable, no-lost-acked-write, raft.stays-available]
  cells: [noSync=true]
seeds: 1..20
captions:
  noSync=true: no fsync
  noSync=false: fsync
