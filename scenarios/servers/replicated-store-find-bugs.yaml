squall: 2
extends: replicated-store.yaml
name: replicated-store-find-bugs
summary: A small Raft store under the generic fault mix
description: >
  Which bugs does the store have? Each seed draws its faults from the `faultModel` of the base file.
faults: []
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
client: {callers: count}  # several clients, so that some still talk to a former leader
seeds: 1..20
