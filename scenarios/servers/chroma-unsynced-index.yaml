squall: 2
extends: chroma-find-bugs.yaml
name: chroma-unsynced-index
summary: Chroma purges its log although the index is not synced
description: >
  Do acknowledged embeddings survive a power loss? No. Chroma never syncs the files of its HNSW
  index, but purges the log in SQLite as soon as it has written them. After the power loss,
  records lack their embeddings, or the collection is unusable. In the control, unsynced data survives.
labels: {class: durability, tier: server}
time: {limit: 3s}
faultMix: false
disk: null
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, unsynced: lost, at: 1250ms, duration: 1ms}
sweep:
  faults.outage.unsynced: [lost, kept]
expect: {violated: [no-lost-acked-write, stays-writable], cells: [unsynced=lost]}
