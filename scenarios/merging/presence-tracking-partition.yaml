squall: 2
name: presence-tracking-partition
formerName: who-is-online
summary: Presence tracking shows ghost users after a partition or crash
description: >
  For how long does a presence list show users who have left? Five chat servers track users by
  gossip, like Phoenix Tracker. With a timeout of 30 s, over 100 departed users stay listed during a
  partition, and over 80 after a crash. A timeout of 3 s removes most of them, but costs more
  traffic.
labels: {class: merging, tier: pr}
time: {warmup: 5s, limit: 330s, window: 1s}
system: {model: presence, nodes: 5}
network: {default: {tcpRetries: 5}}
client: {route: random, timeout: 1s}
load:
  people: {rate: 20/s, arrivals: poisson, workload: {recordCount: 1, requestDistribution: latest, readProportion: 50%, insertProportion: 50%}}
faults:
  - {name: netsplit, kind: NetworkChaos, action: partition, mode: all, selector: {node: [n4, n5]}, at: 90s, duration: 60s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, at: 220s, duration: 60s}
checks:
  - always: {invariant: presence.no-ghost-of-old-process}
sweep:
  system.options.downPeriod: [30s, 3s]
  system.options.broadcastPeriod: [1500ms, 500ms]
  system.options.maxSilentPeriods: [10, 2]
zip: {periods: [system.options.downPeriod, system.options.broadcastPeriod, system.options.maxSilentPeriods]}
thresholds:
  "gauge{name:presence.ghosts,from:60s,until:90s}": ["max < 30"]
  "gauge{name:presence.missing,from:60s,until:90s}": ["max < 30"]
  "gauge{name:presence.ghosts,from:90s,until:120s,cell:downPeriod=30s}": ["max > 100"]
  "gauge{name:presence.ghosts,from:90s,until:120s,cell:downPeriod=3s}": ["max < 100"]
  "gauge{name:presence.ghosts,from:226s,until:248s,cell:downPeriod=30s}": ["max > 80"]
  "gauge{name:presence.ghosts,from:226s,until:248s,cell:downPeriod=3s}": ["max < 30"]
  "gauge{name:presence.ghosts,from:125s,until:150s}": ["max < 30"]
  "gauge{name:presence.missing,from:125s,until:150s}": ["min > 150"]
  "gauge{name:presence.missing,from:185s,until:220s}": ["max < 30"]
  "gauge{name:presence.ghosts,from:222s,until:248s,cell:downPeriod=30s}": ["min > 80"]
  "gauge{name:presence.ghosts,from:225s,until:279s,cell:downPeriod=3s}": ["max < 30"]
  "gauge{name:presence.ghosts,from:253s,until:279s}": ["max < 30"]
  "counter{name:gossip.sent-bytes,cell:downPeriod=30s}": ["count < 600000"]
  "counter{name:gossip.sent-bytes,cell:downPeriod=3s}": ["count > 700000"]
captions:
  downPeriod=30s broadcastPeriod=1500ms maxSilentPeriods=10: 30 s timeout
  downPeriod=3s broadcastPeriod=500ms maxSilentPeriods=2: 3 s timeout
  "gauge{name:presence.ghosts,from:90s,until:120s}": peak of departed users listed in the partition
  "gauge{name:presence.ghosts,from:226s,until:248s}": peak after the crash
  "counter{name:gossip.sent-bytes}": gossip traffic per run
seeds: 1..3
