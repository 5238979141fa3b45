squall: 2
extends: garage.yaml
name: garage-full-disk
summary: Garage acknowledges objects that a full disk did not store
description: >
  Does an upload fail if the data disks are full? No. Garage misses the error of a block's last
  write, even with data_fsync, and keeps the truncated block. In the control, the fsync reports the
  error instead.
labels: {class: durability, tier: server}
time: {limit: 3s}
faults:
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], path: "*.tmp*", mode: all, selector: {group: garage},
     at: 1s, duration: 1s}
sweep:
  faults.full.methods: [[write], [fsync]]
expect: {violated: [blocks-intact, no-lost-acked-write], cells: [write]}
captions:
  blocks-intact: Garage found a damaged block
