# Does Redis with Sentinel keep my writes?
squall: 2
name: redis-sentinel
summary: Redis with Sentinel and redis-py survives the crash of a replica
description: >
  Does Redis with Sentinel keep acknowledged writes when a replica crashes? Yes, because the
  primary stays in place. This file is the recipe that the other Sentinel scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 6s}

system:
  groups:
    - name: redis
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {redis-server: redis-server}
        files:
          redis.conf: |
            protected-mode no
            save ""
            appendfsync always
            repl-diskless-sync-delay 0
            replica-announce-ip ${{name}}
        environment:
          APPENDONLY: "no"  # "yes" logs and syncs every write
        # redis-1 is the first primary. After a failover, the rewritten redis.conf has the role.
        command:
          - sh
          - -c
          - |
            [ ${{index}} = 1 ] || grep -q REWRITE redis.conf || set -- --replicaof redis-1 6379
            exec redis-server redis.conf --appendonly $APPENDONLY $OPTIONS $TUNING "$@"
        ready: {port: 6379}
        probes: {snapshot.started: Full resync from, snapshot.installed: 'REPLICA sync: Finished with success'}
        roles: {leader: [':M .* Ready to accept', (MASTER|PRIMARY) MODE enabled], follower: '^[0-9]+:S '}
        commands:
          snapshot: redis-cli -e bgsave && redis-cli -r 100 -i 0.02 info persistence | grep -qm1 rdb_bgsave_in_progress:0
          rewrite: redis-cli -e bgrewriteaof && redis-cli -r 100 -i 0.02 info persistence | grep -qm1 aof_rewrite_in_progress:0
      faultModel:  # for `faultMix: true`
        tolerates: [kill, power-loss, pause, partition, delay, loss, duplicate, slow-disk, slow-cpu, load, races, new-address, empty-disk]
        failover: true
        mayLoseWrites: true  # for an availability estimate: replication is asynchronous, and nothing is saved
        timeout: 1s  # down-after-milliseconds
        options:  # frequent rewrites, and replicas that soon need a full resynchronization
          environment.OPTIONS:
            - --repl-backlog-size 1mb
            - --repl-backlog-size 16kb --auto-aof-rewrite-min-size 64kb
            - --repl-backlog-size 16kb --repl-diskless-sync no
            - --repl-backlog-size 16kb --repl-diskless-load swapdb
          environment.TUNING:
            - --aof-use-rdb-preamble yes
            - --aof-use-rdb-preamble no --lazyfree-lazy-user-del yes --replica-lazy-flush yes
        actions: [{signal: snapshot}, {signal: rewrite, every: 5}]

    - name: sentinel
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {redis-server: redis-server}
        files:
          sentinel.conf: |  # 2 is the quorum
            protected-mode no
            sentinel resolve-hostnames yes
            sentinel announce-hostnames yes
            sentinel monitor main redis-1 6379 2
            sentinel down-after-milliseconds main 1000
            sentinel failover-timeout main 5000
        # A Sentinel that starts before the replicas learns of them only 10 s later.
        command: [sh, -c, sleep 0.5; exec redis-server sentinel.conf --sentinel]
        ready: {log: '\+sentinel '}
        readyAfterRestart: {port: 26379}  # a restarted Sentinel already knows the others
        commands:
          failover: redis-cli -p 26379 sentinel failover main && sleep 1  # which it takes
      faultModel:
        actions: [{signal: failover}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        readsReplicasOf: redis  # at the end, the client reads each member
        requires: {/usr/lib/python3/dist-packages/redis: python3-redis}
        command: [/usr/bin/python3, ./redis_client.py]
        copies: 2
        environment:
          SENTINELS: ${{nodes sentinel}}
          WAIT: 0  # replicas that must acknowledge each operation; set faultModel.writeCopies to one more

load:
  # The client also supports the workloads compare-and-set, counter and append.
  writes: {rate: 20/s, target: app, workload: {recordCount: 20, updateProportion: 80%, valueFormat: text}}

faults:
  # For a failover, raise time.limit to 20s, because the old primary steps down late. Then use:
  #   {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 2s, duration: 4s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: follower}, at: 2s, duration: 1s}

checks:
  - always: {invariant: no-lost-acked-write}

thresholds:
  success: ["rate > 50%"]

seeds: 1..5
