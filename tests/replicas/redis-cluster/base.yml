# n1 to n3 are the first primaries of 3 shards, and n4 to n6 their replicas. The replica n5 crashes once.
squall: 2
name: redis-cluster-base
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 6
  options:
    protocol: redis
    requires: {redis-server: redis-server, redis-cli: redis-tools}
    files:
      redis.conf: |
        protected-mode no
        save ""
        repl-diskless-sync-delay 0
        user copy on >old +@all
        masteruser copy
        masterauth old
        cluster-enabled yes
        cluster-node-timeout 1000
    environment: {REPLICAS: 1}
    command:
      - sh
      - -c
      - |
        [ ${{index}} != 1 ] || [ -e nodes.conf ] ||
          (sleep 0.1; redis-cli --cluster create ${{nodes "{address}:6379" " "}} --cluster-replicas $REPLICAS --cluster-yes) &
        exec redis-server redis.conf $SETTINGS "$@"
      - sh
    ready:
      log: ['Cluster state changed: ok']
      command:
        - redis-cli cluster nodes | grep -c slave | grep -qx $((3 * REPLICAS))
        - '! redis-cli info replication | grep -q link_status:down'
    readyAfterRestart: {port: 6379}
  faultModel: {timeout: 1s, tolerates: [kill]}
load:
  writes: {rate: 15/s, workload: {recordCount: 40, requestDistribution: uniform, updateProportion: 90%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n5}, at: 2s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1
