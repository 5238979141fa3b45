squall: 2
extends: garage.yaml
name: garage-find-bugs
summary: Garage under the generic fault mix
description: >
  Which bugs does Garage have? Each seed draws faults from the fault model of the recipe. Nothing here
  aims at a particular bug. To search, run many seeds with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
system:
  settle: 100s  # by then, each node has its list of peers on disk
  groups:
    garage: {host: {restart: {limit: 80, interval: 1h}}, options: {expectedExit: {after: disk-error}}}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults: []
seeds: 1..1
