squall: 2
name: gossip-topologies
formerName: topologies
summary: "Gossip convergence by topology: mesh, grid, tree, ring and line"
description: >
  Which topology lets gossip converge fastest? Thirty-six nodes edit the same sets and lose 20% of
  their messages. A full mesh converges within 1.2 s. A grid, a tree and a ring are slower, and a
  line takes over 5 s.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 20s}
system: {model: crdt, nodes: 36, options: {type: set, interval: 200ms}}
network: {default: {transport: datagram}}
client: {route: random, timeout: 1s, retry: {maxAttempts: 1}}
load:
  clients: {rate: 50/s, duration: 5s, workload: {type: members}}
faults:
  - {name: loss, kind: NetworkChaos, action: loss, loss: 20%, mode: all, at: 1s, duration: 4s}
checks:
  - always: convergence
  - always: sound-by-type
sweep:
  system.options.topology: [all, grid, tree, ring, line]
thresholds:
  "gauge{name:nodes.agreed-after-us,from:5s,cell:topology=all}": ["avg < 1200000"]
  "gauge{name:nodes.agreed-after-us,from:5s,cell:topology=grid}": ["avg > 1200000", "avg < 2100000"]
  "gauge{name:nodes.agreed-after-us,from:5s,cell:topology=tree}": ["avg > 2100000", "avg < 4500000"]
  "gauge{name:nodes.agreed-after-us,from:5s,cell:topology=ring}": ["avg > 3000000", "avg < 4500000"]
  "gauge{name:nodes.agreed-after-us,from:5s,cell:topology=line}": ["avg > 5000000", "avg < 8000000"]
seeds: 1..10
captions:
  topology=all: full mesh
  topology=grid: grid
  topology=tree: tree
  topology=ring: ring
  topology=line: line
  "gauge{name:nodes.agreed-after-us,from:5s}": mean time to converge
