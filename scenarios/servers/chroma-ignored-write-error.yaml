squall: 2
extends: chroma-find-bugs.yaml
name: chroma-ignored-write-error
summary: After one failed write, Chroma silently stops saving embeddings
description: >
  Does Chroma recover from a brief disk error in its index? Only in memory. hnswlib never checks
  its output streams, so after one error, every later save writes nothing and reports success.
  Chroma keeps purging its log, and the next restart loses those embeddings. In the control, the
  error hits index_metadata.pickle, whose errors are handled.
labels: {class: durability, tier: server}
time: {limit: 3s}
faultMix: false
disk: null
faults:
  - {name: error, kind: IOChaos, action: fault, methods: [write], path: "*/data_level0.bin", at: 500ms, duration: 500ms}
  - {name: restart, kind: NodeChaos, action: kill, gracePeriod: 100ms, at: 2s, duration: 1ms}
sweep:
  faults.error.path: ["*/data_level0.bin", "*.pickle"]
expect: {violated: [no-lost-acked-write], cells: ["path=*/data_level0.bin"]}
captions:
  'path=*/data_level0.bin': error in the index
  'path=*.pickle': error in the metadata
