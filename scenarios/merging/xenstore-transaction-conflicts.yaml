squall: 2
name: xenstore-transaction-conflicts
formerName: faster-others
summary: Merging transactions avoids most aborts and stays correct
description: >
  How should a git-backed Xen store commit concurrent transactions? `set` never aborts, but
  overwrites other commits and violates snapshot isolation. `test-and-set` aborts on any concurrent
  change: over 40% of transactions at 100/s. `merge` aborts only on the same value, under 5%, and
  keeps snapshot isolation.
labels: {class: merging, tier: pr, recommended: "yes"}
time: {warmup: 1s, limit: 6s}
system: {model: tree, nodes: 1}
client: {count: 50, timeout: 1s, deadline: 2s, retry: {maxAttempts: 1}}
load:
  transactions: {rate: 50/s, arrivals: poisson, workload: {type: list-append, recordCount: 200, minSteps: 2}}
checks:
  - always: {consistency: snapshot-isolation}
thresholds:
  "failures{status:txn-conflict,cell:strategy=set}": ["rate <= 0%"]
  "gauge{name:tree.lost,cell:rate=100/s strategy=set}": ["last > 200"]
  "failures{status:txn-conflict,cell:rate=20/s strategy=test-and-set}": ["rate > 10%"]
  "failures{status:txn-conflict,cell:rate=50/s strategy=test-and-set}": ["rate > 25%"]
  "failures{status:txn-conflict,cell:rate=100/s strategy=test-and-set}": ["rate > 40%"]
  "failures{status:txn-conflict,cell:rate=20/s strategy=merge}": ["rate < 1%"]
  "failures{status:txn-conflict,cell:rate=50/s strategy=merge}": ["rate < 2%"]
  "failures{status:txn-conflict,cell:rate=100/s strategy=merge}": ["rate < 5%"]
sweep:
  load.transactions.rate: [20/s, 50/s, 100/s]
  system.options.strategy: [set, test-and-set, merge]
expect: {violated: [snapshot-isolation], cells: [strategy=set]}
seeds: 1..10
captions:
  rate=20/s: 20/s
  rate=50/s: 50/s
  rate=100/s: 100/s
  strategy=set: set
  strategy=test-and-set: test-and-set
  strategy=merge: merge
  "failures{status:txn-conflict}": share of aborted transactions
