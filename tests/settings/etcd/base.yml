# The cluster has 3 members. Its leader crashes and restarts. A form adds its settings in FLAGS.
squall: 2
name: etcd-base
time: {warmup: 0s, limit: 7s}
system:
  model: process
  nodes: 3
  options:
    protocol: etcd
    requires: {etcd: etcd-server, etcdctl: etcd-client}
    environment: {PEER_SCHEME: http, CLIENT_SCHEME: http, DATA: data}
    command:
      - sh
      - -c
      - |
        exec etcd --name=${{name}} --data-dir=$DATA --initial-cluster=${{nodes "{name}=$PEER_SCHEME://{name}:2380"}} \
          --listen-peer-urls=$PEER_SCHEME://0.0.0.0:2380 --initial-advertise-peer-urls=$PEER_SCHEME://${{name}}:2380 \
          --listen-client-urls=$CLIENT_SCHEME://0.0.0.0:2379 --advertise-client-urls=$CLIENT_SCHEME://${{name}}:2379 $FLAGS
    ready: {log: ready to serve client requests}
load:
  writes: {rate: 10/s, workload: {recordCount: 20, requestDistribution: uniform, updateProportion: 80%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 2s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: fails-over}
thresholds:
  success: ["rate > 50%"]
seeds: 1
