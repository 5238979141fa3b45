squall: 2
name: history-squash-double-count
formerName: squashed-while-away
summary: Squashing history during a partition makes merges count twice
description: >
  Is it safe to squash history while a node is partitioned? No. The later merge finds no common
  ancestor, and counts earlier increments twice. Keeping a long history avoids this, but takes over
  250 kB. Squashing only the commits that all nodes have avoids it with under 70 kB.
labels: {class: merging, tier: pr}
time: {warmup: 2s, limit: 50s}
system: {model: branch, nodes: 3, options: {type: counter, interval: 250ms}}
network: {default: {tcpRetries: 5}}
client: {route: nearest}
load:
  clicks: {rate: 10/s, workload: {type: counter, recordCount: 20, readProportion: 20%, updateProportion: 80%}}
faults:
  - {name: away, kind: NetworkChaos, action: partition, mode: all, selector: {node: n3}, at: 10s, duration: 20s}
  - {name: squash, kind: AppChaos, signal: squash, mode: all, every: 5s}
checks:
  - always: convergence
  - always: sound-by-type
sweep:
  system.options.squash: [any, any, known]
  faults.squash.value: [20, 500, 20] # generations to keep
zip: {rule: [system.options.squash, faults.squash.value]}
thresholds:
  "counter{name:branch.unrelated,cell:squash=any value=20}": ["count >= 1"]
  "counter{name:branch.unrelated,cell:squash=any value=500}": ["count < 0.1"]
  "counter{name:branch.unrelated,cell:squash=known}": ["count < 0.1"]
  "gauge{name:branch.kept-bytes,from:44s,cell:squash=any value=20}": ["max < 50000"]
  "gauge{name:branch.kept-bytes,from:44s,cell:squash=any value=500}": ["max > 250000"]
  "gauge{name:branch.kept-bytes,from:29s,until:31s,cell:squash=known}": ["max > 100000"]
  "gauge{name:branch.kept-bytes,from:44s,cell:squash=known}": ["max < 70000"]
captions:
  squash=any value=20: keep 20 generations
  squash=any value=500: keep 500 generations
  squash=known value=20: squash only shared commits
  "gauge{name:branch.kept-bytes,from:44s}": final history size
expect: {violated: sound-by-type, cells: [squash=any value=20]}
seeds: 1..3
