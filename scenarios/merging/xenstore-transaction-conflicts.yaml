squall: 2
name: xenstore-transaction-conflicts
formerName: faster-others
summary: Merging concurrent transactions cuts aborts from 47% to 3.6%
description: >
  Compares three commit strategies for a git-backed Xen store at 20, 50 and 100 transactions per
  second. `set` never aborts, and overwrites 60% of commits at 100/s. `test-and-set` aborts on any
  concurrent change, and more often at a higher load. `merge` aborts only on the same value and
  keeps snapshot isolation. With `fsync: false`, commits are shorter and fewer abort. `mergeValues:
  true` never aborts, but gives up snapshot isolation.
labels: {class: merging, tier: pr}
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
