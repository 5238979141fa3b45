squall: 2
name: roblox-slow-leader
description: >
  The slow leaders of the Roblox outage of October 2021: with streaming switched off, commits took 300 ms under some leaders
  of the Consul cluster and 2 to 3 s under others, whatever the load; the workaround was to keep those from being elected,
  the cure to compact their BoltDB files. Real here: libraft, its elections and its commits. Model: the log store below it
  (models/boltlog, real pages on a simulated disk). Two of the five nodes, n1 and n2, carry a file that was large once:
  100 000 pages are written and deleted before the first boot, so every write of the log writes a list of 0.8 MB as well.
  That is Roblox's million pages and a disk of 100 MB/s, both divided by ten: 80 ms a write. A leader writes at most 16 kB
  of entries at a time (appendBytes), so n1 and n2 append 48 entries/s at most; and libraft 0.15.0 commits nothing that its
  leader has not written itself. 150 services write 4 kB once a second and wait for the answer. At 52 s all processes are restarted and a leader is drawn: n1 or n2 commits in 2.2 s on average, any
  other in some 15 ms although two of its followers are slow. The restart has cured nothing. At 80 s the leader is killed
  and the lottery is drawn again; the load is the same. At 100 s all files are compacted, and whoever leads is fast.
labels: {class: metastable, tier: pr}
time: {warmup: 60s, limit: 122s, cpuLimit: 120s, window: 1s}
system:
  model: raft
  nodes: 5
  options: {logStore: bolt, agedNodes: 2, agedPages: 100000, appendBytes: 16KiB, electionTimeout: 2s, heartbeatTimeout: 200ms}
  host: {cores: 2, queue: {limit: 1000000}, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, order: fifo}
  clients: {latency: 250us, order: fifo}
disk:
  default: {fsync: {latency: 1ms}, writeBandwidth: 10MB/s}
load:
  services:
    executor: constant-vus
    vus: 150
    thinkTime: 1s
    startTime: 60s
    workload: {recordCount: 100, scrambled: false, valueSize: 4000B, readProportion: 0%, updateProportion: 100%}
client: {count: 150, deadline: none, timeout: 20s, retry: {maxAttempts: unlimited, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}}
faults:
  - {name: first-draw, kind: NodeChaos, action: kill, mode: all, at: 52s, duration: 1s}
  - {name: second-draw, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 80s, duration: 2s}
  - {name: compaction, kind: AppChaos, action: signal, signal: compact, value: 1, mode: all, at: 100s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: state-machine-agreement}
thresholds:
  "gauge{name:raft.commit-us,node:n1,from:62s,until:80s}": ["avg > 2000000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n2,from:62s,until:80s}": ["avg > 2000000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n3,from:62s,until:80s}": ["avg < 50000"]
  "gauge{name:raft.commit-us,node:n4,from:62s,until:80s}": ["avg < 50000"]
  "gauge{name:raft.commit-us,node:n1,from:87s,until:100s}": ["avg > 1500000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n2,from:87s,until:100s}": ["avg > 1500000", "avg < 3000000"]
  "gauge{name:raft.commit-us,node:n3,from:87s,until:100s}": ["avg < 50000"]
  "gauge{name:raft.commit-us,node:n4,from:87s,until:100s}": ["avg < 50000"]
  "gauge{name:bolt.free-pages,node:n1,from:54s,until:100s}": ["min > 90000"]
  "gauge{name:raft.commit-us,from:108s}": ["avg < 50000"]
  "gauge{name:bolt.free-pages,from:108s}": ["max < 20000"]
expect: pass
seeds: 1..4,13 # these draw each of n1 to n4 before the kill, and after it
