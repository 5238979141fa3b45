# Does my store lose writes?
# A store handles 100 operations per second, 80% of them writes, and loses power for 1 s.
# The check fails if a write that was acknowledged is missing afterwards.
squall: 2
name: lost-writes
summary: Do acknowledged writes survive a power loss?
time: {warmup: 1s, limit: 12s}

system:
  # SQLite in a common configuration. To test your own store, use `model: ./store.so` and remove
  # `options`.
  model: sqlite-single
  nodes: 1
  options: {journal: wal, synchronous: normal}  # `synchronous: full` syncs before it acknowledges

load:
  writes: {rate: 100/s, workload: {updateProportion: 80%, recordCount: 50}}

faults:
  # A power loss can discard unsynced data. `action: kill` ends only the process, so the page cache
  # survives.
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 6s, duration: 1s}

checks:
  - always: {invariant: no-lost-acked-write}

seeds: 1..20  # 20 runs with different random choices
