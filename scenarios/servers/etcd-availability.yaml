squall: 2
extends: failure-rates.yml
name: etcd-availability
summary: Downtime per year of etcd with 1, 3, 5 and 7 members
description: >
  How much downtime does each added pair of etcd members remove? With 3 members, most downtime comes
  from losing the quorum. From 5 members on, only leader elections remain, so 7 members are no
  better than 5. etcd runs with its default timeouts.
labels: {class: availability, tier: server}

system:
  model: process
  nodes: 3
  options:
    protocol: etcd
    requires: {etcd: etcd-server}
    command: [etcd]
    environment:
      ETCD_NAME: ${{name}}
      ETCD_DATA_DIR: data
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://${{name}}:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://${{name}}:2380
      ETCD_INITIAL_CLUSTER: ${{nodes "{name}=http://{name}:2380"}}
    ready: {log: ready to serve client requests}

load:
  writes: {executor: constant-arrival-rate, rate: 4/s, workload: {updateProportion: 100%}}
client: {route: leader, callers: 1}  # the client changes members after a failed write
availability:
  episodes: {settle: 5s, window: 8s}
sweep:
  system.nodes: [1, 3, 5, 7]
  episodes=availability.episodes.count: [4, 14, 34, 36]
zip: {size: [system.nodes, availability.episodes.count]}

# The leader fails 4 times per year, and an election takes 1 to 2 s.
thresholds:
  "downtime{service:majority,machines:3}": ["value > 5m", "value < 6m"]
  "downtime{service:majority,machines:5}": ["value > 4s", "value < 20s"]
  "downtime{service:majority,machines:7}": ["value > 3s", "value < 20s"]

# tests/scenarios/servers.sh replays only leader-lost:3-2 with system.nodes=3, and expects an outage of 0.5 to 5 s.
