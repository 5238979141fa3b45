squall: 2
name: failed-malloc
summary: libraft 0.15.0 stops permanently after a failed malloc
description: >
  Does libraft 0.15.0 survive a failed malloc? Often not. It stops permanently while its process
  stays alive, so no supervisor restarts it. When a second node crashes, the cluster has no
  majority. If the process is killed instead, it restarts and the cluster recovers.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 2s, limit: 30s, window: 100ms}
system: {model: raft, nodes: 3, options: {preVote: true}}
load:
  writes: {rate: 100/s, arrivals: poisson, workload: {recordCount: 50, updateProportion: 80%}}
client: {timeout: 500ms, retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}}
faults:
  - {name: no-memory, kind: StressChaos, action: malloc, selector: {node: n1}, at: 5s, duration: 50ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 10s, duration: forever}
checks:
  - always: {invariant: no-lost-acked-write}
  - eventually: {predicate: "goodput >= 0.8 * baseline", after: last-fault, within: 10s, name: recovers}
sweep:
  faults.no-memory.kind: [StressChaos, NodeChaos]
  faults.no-memory.action: [malloc, kill]
zip: {memory: [faults.no-memory.kind, faults.no-memory.action]}
captions:
  kind=StressChaos action=malloc: malloc fails
  kind=NodeChaos action=kill: process killed
expect: {violated: [raft.stays-available, recovers], cells: [kind=StressChaos], library: "libraft 0.15.0"}
seeds: 1..20
