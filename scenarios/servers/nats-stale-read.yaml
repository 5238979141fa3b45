squall: 2
extends: nats.yaml
name: nats-stale-read
summary: A deposed JetStream leader serves stale reads
description: >
  Are reads from a stream's leader linearizable? No. A partitioned leader serves reads from its own
  copy for several seconds after the other nodes have elected a new leader. A killed leader cannot.
  Reads are stale in about half of the runs, and in no control run.
labels: {class: consistency, tier: server}
system: {groups: {nats: {options: {compare: null}}}}
time: {limit: 56s}
load:
  writes: {rate: 7/s, workload: {recordCount: 1, updateProportion: 50%, valueFormat: number}}
checks:
  - always: {consistency: linearizable}
sweep:
  leader=faults:
    - [{name: isolated, kind: NetworkChaos, action: partition, selector: {role: leader}, every: 6s, everyFrom: end, duration: 12s}]
    - [{name: killed, kind: NodeChaos, action: kill, selector: {role: leader}, every: 6s, everyFrom: end, duration: 12s}]
expect: {violated: [linearizable], cells: [leader=isolated]}
seeds: 1..10
# A write can hide the state after a kill from all reads. The control then has no verdict.
# tests/scenarios/servers.sh adds: --set load.writes.workload.recordCount=2 --set load.writes.workload.updateProportion=20%
