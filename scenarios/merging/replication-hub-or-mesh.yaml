squall: 2
name: replication-hub-or-mesh
formerName: hub-or-all
summary: "Hub or mesh, pull or push: staleness, bandwidth and conflicts"
description: >
  Six nodes pull once per second from any peer or from a hub, and optionally push each commit. With
  pulls only, 40% of reads are stale and convergence takes seconds. Pushing removes stale reads, but
  costs 1.5 to 2 times the bytes and raises conflicts from 400 to 700 per 1,000 writes. A hub halves
  the bytes but is a single point of failure: while it is down for 5 s, half of the reads are stale.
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
  "counter{name:branch.conflicts,cell:atOnce=false}": ["count < 240"]
  "counter{name:branch.conflicts,cell:topology=all atOnce=true}": ["count > 240"]
  "counter{name:branch.sent-bytes,cell:topology=all}": ["count > 3300000"]
  "counter{name:branch.sent-bytes,cell:topology=hub}": ["count < 3300000"]
captions:
  topology=all: mesh
  topology=hub: hub
  atOnce=false: pull only
  atOnce=true: push
seeds: 1..2
