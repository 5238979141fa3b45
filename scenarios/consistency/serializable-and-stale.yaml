squall: 2
name: serializable-and-stale
summary: Lease reads on a suspended leader break strict serializability
description: >
  Can transactions be serializable and still stale? Yes. A suspended leader trusts its expired lease
  and serves old values. The transactions fit one serial order, but that order contradicts real
  time, so they are not strictly serializable. Reads through the log avoid this.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 13s, window: 100ms}
system: {model: raft-sqlite, nodes: 3}
load:
  transactions: {rate: 150/s, workload: {type: list-append, readProportion: 70%, updateProportion: 30%}}
client: {count: 20, route: round-robin, deadline: 2s, timeout: 300ms, retry: {maxAttempts: 6, backoff: fixed, initialBackoff: 50ms}}
faults:
  - {name: away, kind: NodeChaos, action: suspend, selector: {role: leader}, at: 5s, duration: 5s}
checks:
  - always: {consistency: serializable}
  - always: {consistency: strict-serializable}
sweep:
  system.options.reads: [log, lease]
expect: {violated: [strict-serializable], cells: [reads=lease]}
seeds: 1..10
captions:
  reads=log: log reads
  reads=lease: lease reads
