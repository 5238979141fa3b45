# The cluster has 3 members. n3 has a longer election timeout, so it starts as a follower. It crashes once.
squall: 2
name: etcd-base
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 3
  options:
    protocol: etcd
    requires: {etcd: etcd-server, etcdctl: etcd-client}
    environment:
      MEMBERS: ${{nodes "{name}=http://{name}:2380"}}
    command:
      - sh
      - -c
      - |
        [ ${{index}} != 3 ] || set -- --election-timeout=1000 --initial-election-tick-advance=false
        [ ! -e data ] || eval "$BEFORE_RESTART"
        exec etcd --name=${{name}} --data-dir=data --initial-cluster=$MEMBERS$OTHER_MEMBERS --election-timeout=500 --pre-vote \
          --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://${{name}}:2379 \
          --listen-peer-urls=http://0.0.0.0:2380 --initial-advertise-peer-urls=http://${{name}}:2380 "$@"
    ready: {log: ready to serve client requests}
    readyAfterRestart: {port: 2379}
  faultModel: {timeout: 1s, tolerates: [kill]}
load:
  writes: {rate: 15/s, workload: {recordCount: 40, requestDistribution: uniform, updateProportion: 90%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, at: 2s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1
