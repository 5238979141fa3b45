squall: 2
extends: redis-sentinel.yaml
name: redis-sentinel-find-bugs
summary: Redis with Sentinel under the generic fault mix
description: >
  Which bugs does Redis with Sentinel have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m`.
labels: {class: replication, tier: server}
time: {limit: 24s}
faultMix: true
faults: []
load:
  writes: {rate: 10/s, workload: {recordCount: 100}}
# This signature covers every lost write, so only crashes and hangs remain as new findings.
knownDefects:
  - signature: no-lost-acked-write
    reason: >
      replication is asynchronous (see redis-sentinel-partition), and the recipe has no persistence
      (see redis-sentinel-empty-primary)
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/servers.sh adds: --set time.limit=3s --set faultMix.skip=[kill,power-loss,partition,pause] --set knownDefects=[]
