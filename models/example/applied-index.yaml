squall: 2
name: applied-index
description: >
  etcd 3.5.0 to 3.5.2 could persist the applied index without the entry it refers to (etcd-io/etcd
  issue 13766). A process that is killed at that moment restarts without an acknowledged write, and
  the write is never restored. About 12 kills per run expose the bug in about 40% of the seeds. With
  the fix (`atomic`), no seed fails.
labels: {class: defect}
time: {warmup: 1s, limit: 20s}
system: {model: ./applied-index.so, nodes: 1}
load:
  writes: {rate: 500/s, workload: {updateProportion: 80%, recordCount: 50}}
client: {timeout: 500ms, retry: {maxAttempts: 5, backoff: fixed, initialBackoff: 50ms}}
faults:
  - {name: out-of-memory, kind: NodeChaos, action: kill, every: {mean: 1s}, between: [2s, 15s], duration: 100ms}
checks:
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
sweep:
  system.options.atomic: [false, true]
expect:
  violated: [state-machine-agreement, no-lost-acked-write]
  cells: [atomic=false]
seeds: 1..50
