squall: 2
extends: zookeeper.yaml
name: zookeeper-find-bugs
summary: ZooKeeper under the generic fault mix
description: >
  Which bugs does ZooKeeper have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 18s}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults: []
load:
  writes: {rate: 10/s, workload: {recordCount: 100, deletes: 15%}}
  large: {rate: 0.2/s, arrivals: poisson, target: app, workload: {recordCount: 5, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
knownDefects:
  - {signature: "process.runs * java.io.EOFException in org.apache.jute.BinaryInputArchive.readInt", library: zookeeper.jar ..3.9.2, reason: see zookeeper-2332-empty-log}
  - {signature: no-lost-acked-write, after: zookeeper.log-thread-died, library: zookeeper.jar ..3.9.2, reason: see zookeeper-4409-log-gap}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
seedsPerBoot: 1  # restarts take most of the CPU time, and each boot draws other options
# tests/scenarios/servers.sh adds: --set time.limit=3s --set faultMix.skip=[kill,power-loss] --set knownDefects=[]
