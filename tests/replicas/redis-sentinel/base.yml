# db-1 is the first primary, and has 2 replicas and 3 Sentinels. The replica db-3 crashes once.
squall: 2
name: redis-sentinel-base
time: {warmup: 0s, limit: 5s}
system:
  groups:
    - name: db
      model: process
      nodes: 3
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
        # After a failover, the rewritten redis.conf has the role.
        command:
          - sh
          - -c
          - |
            [ ${{index}} = 1 ] || grep -q REWRITE redis.conf || set -- --replicaof db-1 6379 "$@"
            exec redis-server redis.conf "$@"
          - sh
        ready: {port: 6379}
      faultModel: {timeout: 1s, tolerates: [kill]}
    - name: sentinel
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {redis-server: redis-server, redis-cli: redis-tools}
        environment: {QUORUM: 2}
        files:
          sentinel.conf: |
            protected-mode no
            sentinel resolve-hostnames yes
            sentinel monitor main db-1 6379 QUORUM
            sentinel down-after-milliseconds main 1000
            sentinel failover-timeout main 2000
        # A Sentinel that starts before the replicas learns of them only 10 s later.
        command: [sh, -c, sed -i s/QUORUM/$QUORUM/ sentinel.conf; sleep 1.5; exec redis-server sentinel.conf --sentinel]
        ready: {log: '\+sentinel '}
      faultModel: {tolerates: []}
load:
  writes: {rate: 15/s, target: db, workload: {recordCount: 40, requestDistribution: uniform, updateProportion: 90%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: db-3}, at: 2s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1
