squall: 2
name: xenstore-watches-after-crash
formerName: told-after-a-crash
summary: Watches miss changes after a crash unless the store persists them
description: >
  Do watches still report changes after the store crashes? Only if the store persists them. A store
  that forgets them, like the usual xenstored, restarts and looks healthy, but its watchers miss
  changes.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 12s}
system: {model: tree, nodes: 4, options: {interval: 200ms}}
client: {count: 50, timeout: 500ms, deadline: 1s, retry: {maxAttempts: 1}}
load:
  transactions: {rate: 30/s, arrivals: poisson, workload: {type: list-append, recordCount: 100}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, every: 1300ms, duration: 200ms}
  - {name: dark, kind: NodeChaos, action: power-loss, mode: one, every: 2700ms, duration: 300ms}
  - {name: cut, kind: NetworkChaos, action: partition, mode: one, every: 3100ms, duration: 400ms}
checks:
  - always: {consistency: snapshot-isolation}
  - always: {invariant: tree.watch-told}
  - sometimes: {probe: tree.watch-resumed}
sweep:
  system.options.keepWatches: [true, false]
expect: {violated: [tree.watch-told], cells: [keepWatches=false]}
seeds: 1..10
captions:
  keepWatches=true: persisted watches
  keepWatches=false: watches in memory
