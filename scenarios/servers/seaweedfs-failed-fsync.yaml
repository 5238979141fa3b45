squall: 2
extends: seaweedfs.yaml
name: seaweedfs-failed-fsync
summary: SeaweedFS loses a file's old content when the fsync of an overwrite fails
description: >
  Does a failed overwrite leave the old file intact? Not if its fsync fails. The volume server
  truncates the data file, but the index still points to the removed record. The next write takes
  that place. In the control, the write fails instead of the fsync.
labels: {class: durability, tier: server}
faults:
  - {name: error, kind: IOChaos, action: fault, methods: [fsync], path: "*.dat", selector: {group: volume}, at: 2s, duration: 100ms}
sweep:
  faults.error.methods: [[fsync], [write]]
expect: {violated: [no-lost-acked-write, files-readable], cells: [fsync]}
captions:
  files-readable: the server could not read a stored file
