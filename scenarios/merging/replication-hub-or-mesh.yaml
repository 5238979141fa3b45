squall: 2
name: replication-hub-or-mesh
formerName: hub-or-all
summary: "Hub or mesh, pull or push: staleness and bandwidth"
description: >
  Should replicas pull or push, and through a hub or a mesh? Without faults, over 20% of reads are
  stale with pulls only. Pushing each commit cuts that to under 1%, but costs more traffic. A hub
  needs less traffic than a mesh, but over 35% of reads are stale while it is down.
labels: {class: merging, tier: pr}
time: {warmup: 2s, limit: 30s}
system: {model: branch, nodes: 6}
client: {route: random, timeout: 1s, deadline: 1s}
load:
  all: {rate: 40/s, duration: 20s, workload: {recordCount: 50}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, shape: halves, mode: all, at: 5s, duration: 5s}
  - {name: hub-off, kind: NodeChaos, action: kill, selector: {node: n1}, at: 14s, duration: 5s}
checks:
  - always: convergence
  - always: sound-by-type
sweep:
  system.options.topology: [all, hub, all, hub]
  system.options.atOnce: [false, false, true, true]
zip: {merges: [system.options.topology, system.options.atOnce]}
thresholds:
  "gauge{name:nodes.agreed-after-us,cell:atOnce=false}": ["max > 2000000"]
  "gauge{name:nodes.agreed-after-us,cell:atOnce=true}": ["avg < 100000"]
  "gauge{name:client.stale,until:5s,cell:atOnce=false}": ["avg > 0.2"]
  "gauge{name:client.stale,until:5s,cell:atOnce=true}": ["avg < 0.01"]
  "gauge{name:client.stale,from:14s,until:19s,cell:topology=hub}": ["avg > 0.35"]
  "gauge{name:client.stale,from:14s,until:19s,cell:topology=all atOnce=true}": ["avg < 0.05"]
  "gauge{name:client.stale,from:14s,until:19s,cell:topology=all atOnce=false}": ["avg > 0.2"]
  "counter{name:branch.conflicts,cell:atOnce=false}": ["count < 240"]
  "counter{name:branch.conflicts,cell:topology=all atOnce=true}": ["count > 240"]
  "counter{name:branch.sent-bytes,cell:topology=all}": ["count > 3300000"]
  "counter{name:branch.sent-bytes,cell:topology=hub}": ["count < 3300000"]
captions:
  topology=all: mesh
  topology=hub: hub
  atOnce=false: pull only
  atOnce=true: push
  "gauge{name:client.stale,until:5s}": share of stale reads before the faults
  "gauge{name:client.stale,from:14s,until:19s}": share while the first node (the hub) is down
  "counter{name:branch.sent-bytes}": traffic per run
seeds: 1..2
