squall: 2
extends: consul.yaml
name: consul-find-bugs
summary: Consul under the generic fault mix
description: >
  Which bugs does Consul have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 30s}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults: []
load:
  clients: {arrivals: poisson, workload: {deletes: 15%}}
  large: {rate: 0.2/s, arrivals: poisson, target: app, workload: {recordCount: 3, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: process.replies}
knownDefects:
  - {signature: "process.runs * panic: invalid page type*", after: node.lost-power, library: consul ..1.7.3, reason: see consul-corrupt-raft-log}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
