squall: 2
extends: seaweedfs.yaml
name: seaweedfs-vacuum-crash
summary: A crash in a SeaweedFS vacuum leaves new data with the old index
description: >
  Does a volume survive a kill during its vacuum? Not between the two renames that replace its data
  file and its index. The old index then points to wrong places. In the control, the kill follows the
  second rename.
labels: {class: durability, tier: server}
faults:
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {group: master}, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {group: volume}, when: {io: "1.*", calls: rename, count: 1}, duration: 100ms}
sweep:
  faults.crash.when.count: [1, 2]
expect: {violated: [files-readable, no-lost-acked-write], cells: [count=1]}
captions:
  count=1: kill between the renames
  count=2: kill after both renames
  files-readable: the server could not read a stored file
