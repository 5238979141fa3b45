# 3 members run store.go, which replicas.py builds. n1 is the first leader. n3 crashes once, and then needs a snapshot.
squall: 2
name: raft-base
time: {warmup: 1s, limit: 8s}
system:
  model: process
  nodes: 3
  options:
    protocol: http
    port: 8080
    command: [raft-store, '-address=${{address}}', '-members=${{nodes "{address}"}}']
    ready: {port: 8080}
    roles: {leader: entering leader state, follower: entering follower state, candidate: entering candidate state}
  faultModel: {timeout: 1s, tolerates: [kill]}
load:
  writes:
    rate: 15/s
    workload: {recordCount: 40, requestDistribution: uniform}
    requests:
      - {operation: write, method: PUT, path: "/kv/{key}", body: "{value}", weight: 9}
      - {operation: read, path: "/kv/{key}"}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, at: 3s, duration: 2s}
# Reads may be stale, so no check examines their values.
checks:
  - always: {invariant: stays-writable}
seeds: 1
