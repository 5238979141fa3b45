squall: 2
extends: seaweedfs.yaml
name: seaweedfs-vacuum-abandoned
summary: SeaweedFS cannot find its files after it abandons a vacuum
description: >
  Does a volume work after a full disk has aborted the commit of its vacuum? No. The server keeps the
  old files, but uses the offsets of the new ones until it restarts. In the control, the disk fills
  up after the commit.
labels: {class: durability, tier: server}
system:
  groups:
    volume: {options: {probes: {commit: Committing volume}}}
faults:
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {group: master}, at: 1s}
  - {name: slow, kind: IOChaos, action: latency, delay: 30ms, methods: [fsync], path: "*.cp?", selector: {group: volume}, between: [0s, 2s]}
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], path: "*.cpx", selector: {group: volume},
     when: {probe: commit, after: 0s}, duration: 200ms}
sweep:
  faults.full.when.after: [0s, 900ms]
expect: {violated: [files-readable, no-lost-acked-write], cells: [after=0s]}
captions:
  after=0s: disk full during the commit
  after=900ms: disk full after the commit
  files-readable: the server could not read a stored file
