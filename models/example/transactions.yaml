squall: 2
name: transactions
description: >
  Transactions run one at a time, and 10% are rolled back. With `dirtyReads`, read-only transactions
  do not wait and can read writes that are later rolled back. Every seed then shows an aborted read
  (Elle's anomaly `G1a`).
labels: {class: defect}
time: {warmup: 1s, limit: 5s}
system: {model: ./transactions.so, nodes: 1}
load:
  transactions: {rate: 1000/s, arrivals: poisson, workload: {type: list-append, readProportion: 85%, updateProportion: 15%}}
client: {count: 50, timeout: 500ms, retry: {maxAttempts: 1}}
checks:
  - always: {consistency: strict-serializable}
sweep:
  system.options.dirtyReads: [false, true]
expect:
  violated: [strict-serializable]
  cells: [dirtyReads=true]
seeds: 1..10
