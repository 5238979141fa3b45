# Does Redis Cluster keep my writes?
squall: 2
name: redis-cluster
summary: Redis Cluster keeps its writes through a slot migration and the crash of a primary
description: >
  Does Redis Cluster keep acknowledged writes when a slot migrates and a primary crashes? Yes, if the
  replica has received them. This file is the recipe that the other Redis Cluster scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 7s}

system:
  groups:
    - name: redis
      model: process
      nodes: 6  # 3 primaries, each with 1 replica
      options:
        protocol: redis  # squall's client follows MOVED and ASK
        wait: 0  # replicas that must acknowledge each write
        # keyPrefix: "{a}"  # transactions, such as those of the workload bank, need all keys in one slot
        requires: {redis-server: redis-server, redis-cli: redis-tools}
        files:
          redis.conf: |
            protected-mode no
            save ""
            appendfsync always
            repl-diskless-sync-delay 0
            cluster-enabled yes
            cluster-node-timeout 1000
        environment:
          APPENDONLY: "no"  # "yes" logs and syncs every write
        # At its first start, the first node creates the cluster. Later, nodes.conf has the members.
        command:
          - sh
          - -c
          - |
            [ ${{index}} != 1 ] || [ -e nodes.conf ] ||
              (sleep 0.1; redis-cli --cluster create ${{nodes "{address}:6379" " "}} --cluster-replicas 1 --cluster-yes) &
            exec redis-server redis.conf --appendonly $APPENDONLY $OPTIONS $TUNING
        ready:  # each primary has a replica, and this node knows them all
          log: ['Cluster state changed: ok']
          command: redis-cli cluster nodes | grep -c slave | grep -qx $((${{size}} - ${{size}} / 2)) && ! redis-cli info replication | grep -q link_status:down
        readyAfterRestart: {port: 6379}
        probes:
          snapshot.started: Full resync from
          snapshot.installed: 'REPLICA sync: Finished with success'
          redis.election-won: Failover election won
        forbiddenLog:
          no-child-crash: '^[0-9]+:C .*(crashed by signal|ASSERTION FAILED|Guru Meditation)'
        commands:
          failover: redis-cli -e cluster failover && redis-cli -r 100 -i 0.05 role | grep -qxm1 master
          snapshot: redis-cli -e bgsave && redis-cli -r 100 -i 0.02 info persistence | grep -qm1 rdb_bgsave_in_progress:0
          rewrite: redis-cli -e bgrewriteaof && redis-cli -r 100 -i 0.02 info persistence | grep -qm1 aof_rewrite_in_progress:0
          migrate: sh ./redis_migrate_slot.sh 0.3
          # A migration raises an epoch in the same way. That is safe only if the other primaries hear of it.
          bump-epoch: |
            for peer in $(redis-cli cluster nodes | sed -n 's/^[^ ]* \([^:]*\):[^ ]* master.*/\1/p'); do
              timeout 0.05 redis-cli -h $peer ping || exit
            done
            redis-cli -e cluster bumpepoch
          # A replica follows another primary, if its own has a second one.
          move: |
            nodes=$(redis-cli cluster nodes)
            own=$(echo "$nodes" | grep myself,slave | cut -d' ' -f4)
            [ "$(echo "$nodes" | grep -c " slave $own ")" -gt 0 ] || exit 0
            redis-cli -e cluster replicate $(echo "$nodes" | grep ' master .* connected [0-9]' | grep -v "^$own" | shuf -n1 | cut -c1-40)
          repair: echo yes | timeout 2 redis-cli --cluster fix ${{address}}:6379 --cluster-replace
      faultModel:  # for `faultMix: true`
        tolerates: [kill, power-loss, pause, partition, delay, loss, duplicate, slow-disk, slow-cpu, load, races, new-address]
        failover: true
        mayLoseWrites: true  # for an availability estimate: replication is asynchronous, and nothing is saved
        timeout: 1s  # cluster-node-timeout
        options:  # frequent rewrites, and replicas that soon need a full resynchronization
          environment.OPTIONS:
            - --repl-backlog-size 1mb
            - --repl-backlog-size 16kb --auto-aof-rewrite-min-size 64kb
            - --repl-backlog-size 16kb --repl-diskless-sync no
            - --repl-backlog-size 16kb --repl-diskless-load swapdb
          environment.TUNING:
            - --aof-use-rdb-preamble yes
            - --aof-use-rdb-preamble no --lazyfree-lazy-user-del yes --replica-lazy-flush yes
            - --masteruser replica --masterauth secret --user replica on >secret +psync +replconf +ping
        actions:
          - {signal: failover, role: follower, every: 5}
          - {signal: bump-epoch, role: leader, every: 20}
          - {signal: migrate, role: leader}
          - {signal: move, role: follower, every: 5}
          - {signal: snapshot}
          - {signal: rewrite, every: 5}

load:
  writes: {rate: 50/s, workload: {recordCount: 20, updateProportion: 80%}}

client: {callers: 1}  # the threads of an application share one map of the slots

faults:
  - {name: migrate, kind: AppChaos, signal: migrate, selector: {role: leader}, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 2s, duration: 3500ms}

checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.replies}
  - sometimes: {probe: redis.election-won}

thresholds:
  success: ["rate > 50%"]

seeds: 1..5
seedsPerBoot: 20  # saves CPU time; set 1 for independent runs
