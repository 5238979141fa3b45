squall: 2
extends: seaweedfs.yaml
name: seaweedfs-unindexed-retry
summary: SeaweedFS acknowledges a retried write that is missing from its index
description: >
  Is a write durable if it succeeds on a retry? Not if the first attempt failed to append to the
  index. The server finds the file in memory, and reports it as unchanged. Here the first replica
  retries, and the second loses the file at a restart. In the control, writes to the data file fail
  instead.
labels: {class: durability, tier: server}
system:
  groups:
    volume: {nodes: 2}
load:
  files: {workload: {recordCount: 200}}
client: {route: random}
faults:
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], path: "*.idx", selector: {node: volume-2}, at: 1s, duration: 300ms}
  - {name: restart, kind: NodeChaos, action: restart, gracePeriod: 1s, selector: {node: volume-2}, at: 2s}
knownDefects:
  - {signature: replicas-agree behind, reason: "a replica's retry overwrites a newer write on the other replica, so their copies differ"}
sweep:
  faults.full.path: ["*.idx", "*.dat"]
expect: {violated: [no-lost-acked-write], cells: [idx]}
captions:
  'path=*.idx': error in the index
  'path=*.dat': error in the data file
