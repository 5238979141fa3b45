squall: 2
extends: nats.yaml
name: nats-lost-stream
summary: A power loss destroys a new JetStream stream
description: >
  Does a new stream survive a power loss? Often not. nats-server 2.9.10 never syncs the stream's
  meta.inf and meta.sum, or the Raft log that records the stream's creation. If the power fails
  before the kernel writes them back, the server logs "checksums do not match" or finds no stream.
  Once a majority has lost these files, the stream is gone or has no quorum. After a kill, the page
  cache keeps the files.
labels: {class: durability, tier: server}
system: {groups: {nats: {options: {compare: null}}}}
time: {limit: 16s}
load:
  writes: {rate: 2/s, workload: {recordCount: 100, updateProportion: 100%, valueFormat: number}}
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, mode: all, at: 2s, duration: 1s}
sweep:
  faults.outage.action: [power-loss, kill]
thresholds:
  success: ["rate > 5%"]
expect: {violated: [no-lost-acked-write], cells: [action=power-loss]}
seeds: 1..10
