squall: 2
extends: nats.yaml
name: nats-find-bugs
summary: NATS JetStream under the generic fault mix
description: >
  Which bugs does NATS JetStream have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {warmup: 4s, limit: 60s}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults: []
# Load surges start further client processes, which must not hang while no server responds.
system: {groups: {app: {options: {copies: 0, environment: {LAZY: "yes"}}}}}
load:
  # The first faults can break the stream permanently, so it gets its first data during the warm-up.
  early: {rate: 10/s, duration: 4s, target: app, workload: {recordCount: 20, updateProportion: 100%, deletes: 30%, valueFormat: text}}
  writes: {rate: 2/s, workload: {recordCount: 100, deletes: 15%}}
  large: {rate: 0.05/s, arrivals: poisson, target: app, workload: {recordCount: 3, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
# These bugs can also leave the stream unavailable. squall then repeats the seed.
knownDefects:
  - {signature: "process.runs * nil pointer dereference in server.(*jetStream).monitorCluster", after: node.lost-power,
     library: nats-server ..2.9, reason: "JetStream shuts down while it starts, see docs/real-bugs.md"}
  - {signature: no-lost-acked-write, after: leader.deposed-at-failure, library: nats-server ..2.15, reason: see nats-stale-read}
  - {signature: no-lost-acked-write, after: node.lost-power, consequences: missing-evidence,
     library: nats-server ..2.15, reason: see nats-power-loss and nats-lost-stream}
  - {signature: process.agrees, after: node.lost-power, consequences: missing-evidence,
     library: nats-server ..2.15, reason: see nats-power-loss and nats-lost-stream}
  - {signature: no-lost-acked-write, after: nats.log-conflict, consequences: missing-evidence,
     library: nats-server ..2.10.22, reason: see nats-diverging-replica}
  - {signature: process.agrees, after: nats.log-conflict, consequences: missing-evidence,
     library: nats-server ..2.10.22, reason: see nats-diverging-replica}
  - {signature: no-lost-acked-write, after: nats.raft-reset, consequences: missing-evidence,
     library: nats-server ..2.10.11, reason: see nats-raft-reset}
  - {signature: process.agrees, after: nats.raft-reset, consequences: missing-evidence,
     library: nats-server ..2.10.11, reason: see nats-raft-reset}
  - {signature: no-lost-acked-write, after: nats.snapshot-sent,
     library: nats-server ..2.10.18, reason: "a restarted replica forgets its catch-up, see docs/real-bugs.md"}
accept:
  # After a crash, the stream may serve reads but reject writes until the end.
  - untested-request: writes/update
  - untested-load: large
  # In a rare run, the servers stay busy until the CPU limit. That cuts the run and its comparison short.
  - cpu-limit
  - failed-command: compare
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/scenarios/servers.sh adds: --set time.limit=12s --set faultMix.skip=[kill,power-loss] --set knownDefects=[]
