# Is my replicated store correct, and how many replicas does it need?
# This file describes the system. Replace the lines that are marked with REPLACE.
# Four files extend it, for a bug search, a load spike, an availability curve and a CI gate.
squall: 2
name: replicated-store
summary: A small Raft store survives a leader crash, a partition and a power loss
description: >
  Does the store keep its writes when its leader is killed, the next leader is partitioned, and then all
  members lose power? Yes, because a majority syncs each write before it is acknowledged.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 20s}

system:
  model: process
  nodes: 3
  options:
    protocol: http  # REPLACE if your store speaks another protocol
    port: 8080  # REPLACE: the port for clients
    requires: {python3: python3, curl: curl}  # REPLACE or remove: each needed program, with its package
    # REPLACE. ${{name}} is this node, such as n1, and ${{nodes}} is n1,n2,n3. ${{nodes "{name}:7000"}} adds ports.
    # The working directory is the node's own disk.
    command: [python3, -S, ./raft_store.py, '${{name}}', '${{nodes}}']
    ready: {port: 8080}  # REPLACE
    # REPLACE: text in the log lines that show a change of role.
    roles: {leader: became leader, follower: became follower, candidate: became candidate}
    # REPLACE or remove: prints a member's own copy of the data. All copies must be equal in the end.
    compare: curl -sf localhost:8080/dump
  faultModel:
    # REPLACE: remove what your store does not claim to survive.
    tolerates: [kill, power-loss, pause, partition, delay, loss, duplicate, slow-disk, races]
    failover: true  # REPLACE: whether another member takes over from a leader that stays down
    timeout: 600ms  # REPLACE: the election timeout

network:
  default: {latency: 1ms, jitter: 500us}

load:
  users:
    rate: 10/s
    # A few keys are hot, so reads meet recent writes. Most are cold, so they still hold old data at the end.
    workload: {recordCount: 200, requestDistribution: ycsb}
    requests:
      # REPLACE. A 307 or 308 leads the client to the leader. `notLeader` lists other statuses of followers,
      # but only those that prove that the request had no effect.
      - {operation: write, method: PUT, path: "/kv/{key}", body: "{value}", notLeader: 503}
      # REPLACE. For a response such as {"value": 17}, add `valueField: value`. If a body says that the key
      # does not exist, or reports an error with the status 200, add `missing: TEXT` or `failed: TEXT`.
      - {operation: read, path: "/kv/{key}", notLeader: 503}

# The client repeats only requests that certainly had no effect.
client:
  callers: 1
  timeout: 1s  # REPLACE, and the deadline too: longer than your slowest healthy request
  deadline: 1s
  retry: {maxAttempts: 4, retryOn: [not-leader, connection-refused]}

faults:  # REPLACE the times if an election takes over 3 s
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 4s, duration: 3s}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 9s, duration: 3s}
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, at: 14s, duration: 500ms}

checks:  # REPLACE: both need reads that are never stale
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}

seeds: 1..3
