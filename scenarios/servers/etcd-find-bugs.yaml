squall: 2
extends: etcd.yaml
name: etcd-find-bugs
summary: etcd under the generic fault mix
description: >
  Which bugs does etcd have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m`.
labels: {class: replication, tier: server}
time: {limit: 12s}
faultMix: true
faults: []
load:
  clients: {rate: 15/s, arrivals: poisson, workload: {type: register, recordCount: 3}}
  watches: {rate: 20/s, arrivals: poisson, workload: {type: watch, recordCount: 3}}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: revisions}
  - always: {invariant: watch}
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/servers.sh adds: --set time.limit=3s --set expect.violated=[revisions,watch]
