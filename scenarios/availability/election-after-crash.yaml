squall: 2
name: election-after-crash
summary: libraft wastes one election term after every leader crash
description: >
  How long does libraft take to replace a crashed leader? Followers refuse all votes until their own
  timers expire, so the first term has no winner, and the election takes about 470 ms. With
  pre-vote, almost no term is wasted, and it takes about 290 ms.
labels: {class: availability, tier: pr}
time: {warmup: 0s, limit: 8s, cpuLimit: 60s, window: 1s}
system:
  model: raft
  nodes: 5
  options: {electionTimeout: 200ms, heartbeatTimeout: 100ms, tickInterval: 1ms, preVote: false}
  host: {cores: 1, cpu: {perMessage: 0s, perOperation: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 2ms, bandwidth: unlimited, order: fifo}
disk:
  default: {fsync: {latency: 0s}}
load:
  last: {executor: constant-arrival-rate, rate: 1/s, startTime: 7s, arrivals: uniform, workload: {recordCount: 1}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 3s, duration: forever}
checks:
  - always: {invariant: raft.election-safety}
seeds: 1..400
sweep:
  system.options.preVote: [false, true]
  thresholds:
    - {"gauge{name:raft.election-time-us,from:3s}": ["avg > 457000", "avg < 485300"], "counter{name:raft.split-votes,from:3s}": ["count >= 1", "count < 1.03"]}
    - {"gauge{name:raft.election-time-us,from:3s}": ["avg > 270000", "avg < 310000"], "counter{name:raft.split-votes,from:3s}": ["count < 0.1"]}
zip: {votes: [system.options.preVote, thresholds]}
captions:
  preVote=false: no pre-vote
  preVote=true: pre-vote
  "gauge{name:raft.election-time-us,from:3s}": mean election time
  "counter{name:raft.split-votes,from:3s}": number of wasted terms per run
