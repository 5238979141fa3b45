squall: 2
extends: nats.yaml
name: nats-find-bugs
summary: NATS JetStream under the generic fault mix
description: >
  Which bugs does NATS JetStream have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m`.
labels: {class: replication, tier: server}
time: {limit: 60s}
faultMix: true
faults: []
load:
  writes: {rate: 2/s, workload: {recordCount: 100}}
# This signature covers every lost write, so only crashes and hangs remain as new findings.
# A power loss can also corrupt the stream metadata on a majority, which leaves that run UNKNOWN.
knownDefects:
  - signature: no-lost-acked-write
    reason: JetStream does not sync (see nats-power-loss), and replicas diverge (see nats-diverging-replica)
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/servers.sh adds: --set time.limit=12s --set faultMix.skip=[kill,power-loss] --set knownDefects=[]
