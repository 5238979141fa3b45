squall: 2
extends: seaweedfs.yaml
name: seaweedfs-vacuum-full-disk
summary: A SeaweedFS vacuum on a full disk drops the files that were written meanwhile
description: >
  Does a vacuum keep all files if the disk fills up? Not if that happens during its commit, which
  copies the latest writes to the new data file and ignores errors. The incomplete file then replaces
  the old one. In the control, the disk fills up after the commit.
labels: {class: durability, tier: server}
system:
  groups:
    volume: {options: {probes: {commit: Committing volume}}}
faults:
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {group: master}, at: 1s}
  - {name: slow, kind: IOChaos, action: latency, delay: 30ms, methods: [fsync], path: "*.cp?", selector: {group: volume}, between: [0s, 2s]}
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], path: "*.cpd", selector: {group: volume},
     when: {probe: commit, after: 0s}, duration: 5ms}
sweep:
  faults.full.when.after: [0s, 900ms]
expect: {violated: [files-readable, no-lost-acked-write], cells: [after=0s]}
captions:
  after=0s: disk full during the commit
  after=900ms: disk full after the commit
  files-readable: the server could not read a stored file
