squall: 2
name: cut
description: >
  What measure.py does to real nodes of libraft: three nodes, a command each 100 ms from the leader, and a cut. check.py says who is
  cut off and for how long.
time: {warmup: 5s, limit: 30s}
system: {model: raft, nodes: 3, options: {groupCommit: false}}
network: {default: {transport: tcp}}
client: {route: round-robin, callers: 1, deadline: none, retry: {maxAttempts: 1}}
load: {commands: {rate: 10/s, workload: {readProportion: 0%, updateProportion: 100%}}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: one, selector: {role: follower}, at: 10s, duration: 5s}
