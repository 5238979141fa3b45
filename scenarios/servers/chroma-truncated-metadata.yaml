squall: 2
extends: chroma-find-bugs.yaml
name: chroma-truncated-metadata
summary: A kill while Chroma saves its index makes the collection unusable
description: >
  Does a Chroma collection survive a kill while its index is saved? No. Chroma truncates
  index_metadata.pickle, and then writes it again. After a kill in between, every read and update of
  the collection fails with "Error deserializing pickle file". In the control, the kill follows the write.
labels: {class: durability, tier: server}
time: {limit: 2s}
faultMix: false
disk: null
faults:
  - {name: crash, kind: NodeChaos, action: kill, when: {io: "*.pickle", calls: truncate}, between: [500ms, 1500ms], duration: 1ms}
sweep:
  faults.crash.when.calls: [truncate, write]
expect: {violated: [stays-writable], cells: [calls=truncate]}
captions:
  calls=truncate: kill after the truncation
  calls=write: kill after the write
