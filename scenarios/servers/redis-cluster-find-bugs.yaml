squall: 2
extends: redis-cluster.yaml
name: redis-cluster-find-bugs
summary: Redis Cluster under the generic fault mix
description: >
  Which bugs does Redis Cluster have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m`.
labels: {class: replication, tier: server}
time: {limit: 24s}
faultMix: {skip: [migrate]}  # a failover can break it: see redis-cluster-interrupted-migration
faults: []
load:
  writes: {rate: 20/s, workload: {recordCount: 100, deletes: 15%}}
# The safest settings. With the recipe's, failovers and restarts lose writes: see redis-cluster-partition.
system:
  groups:
    redis: {options: {wait: 1, environment: {APPENDONLY: "yes"}}}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.replies}
knownDefects:
  - {signature: "process.runs * cluster config file*", after: node.lost-power, library: redis-server ..7.0, reason: see redis-cluster-torn-config}
  - {signature: "process.runs * Bad file format reading the append only file *", after: node.lost-power, library: redis-server ..8.8, reason: see redis-torn-log}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
seedsPerBoot: 1
# tests/scenarios/servers.sh adds: --set time.limit=3s --set faultMix.skip=[migrate,kill,power-loss,partition,pause] --set knownDefects=[]
