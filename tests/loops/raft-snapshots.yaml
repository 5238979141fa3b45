# While a follower of hashicorp/raft restores a snapshot, the leader compacts the entries that follow it. The follower
# then needs the next snapshot. Clients see no error. raft-store is built from ../replicas/raft/store.go, and its
# restore time stands for a large state.
# Source: https://github.com/hashicorp/consul/issues/9609
squall: 2
name: raft-snapshots
time: {warmup: 2s, limit: 40s}

system:
  model: process
  nodes: 3
  options:
    protocol: http
    port: 8080
    command: [raft-store, '-address=${{address}}', '-members=${{nodes "{address}"}}', -restore-time=3s, -trailing-logs=10]
    ready: {port: 8080}
    roles: {leader: entering leader state, follower: entering follower state, candidate: entering candidate state}
  faultModel: {tolerates: [kill, partition, delay, loss, pause, load]}

load:
  users:
    rate: 10/s
    arrivals: uniform
    workload: {recordCount: 40, requestDistribution: uniform}
    requests:
      - {operation: write, method: PUT, path: "/kv/{key}", body: "{value}", weight: 9}
      - {operation: read, path: "/kv/{key}"}

client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}

faultMix: true
