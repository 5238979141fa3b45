squall: 2
name: local-reads
summary: Local reads on a primary return writes that a failover rolls back
description: >
  Can a read on the primary return a write that is later rolled back? Yes, if it does not wait for
  replication, like MongoDB's read concern `local`. The primary loses power, and a lagging backup
  takes over. Clients have then seen writes that do not exist. Reads that wait for replication are
  correct.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 10s, window: 100ms}
system: {model: primary-backup, nodes: 3}
load:
  transactions: {rate: 100/s, arrivals: poisson, workload: {type: list-append}}
client: {count: 50, deadline: 2s, timeout: 400ms, retry: {maxAttempts: 5}}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, selector: {node: n2}, at: 3800ms, duration: 400ms}
  - {name: primary-dies, kind: NodeChaos, action: power-loss, selector: {role: leader}, at: 4s, duration: 2s}
checks:
  - always: {consistency: strict-serializable}
sweep:
  system.options.reads: [stable, local]
expect: {violated: [strict-serializable], cells: [reads=local]}
seeds: 1..10
captions:
  reads=stable: replicated reads
  reads=local: local reads
