squall: 2
extends: chroma-find-bugs.yaml
name: chroma-reused-label
summary: After a kill, Chroma overwrites old embeddings with those of new records
description: >
  Can a kill make Chroma return the wrong embedding? Yes, if it comes after hnswlib has saved a
  delete, and before Chroma has saved its map of IDs. The replay of that delete fails, and leaves the
  counter of labels behind the map. New records then take the labels of acknowledged ones. In the
  control, nothing is deleted before the kill.
labels: {class: durability, tier: server}
time: {limit: 2s}
load:
  writes: {workload: {type: queue, recordCount: 1, updateProportion: 70%}}
faultMix: false
disk: null
faults:  # the error only places the kill just before the map is opened
  - {name: mark, kind: IOChaos, action: fault, methods: [open], path: "*.pickle", when: {io: "*/header.bin"}, between: [1s, 1500ms], duration: 1ms}
  - {name: crash, kind: NodeChaos, action: kill, when: {event: disk-error}, duration: 2ms}
checks:
  - always: {invariant: queue}
sweep:
  adds=load.writes.workload.updateProportion: [70%, 100%]
expect: {violated: [queue], cells: [adds=70%]}
seeds: 1..3
captions:
  adds=70%: adds and deletes
  adds=100%: only adds
