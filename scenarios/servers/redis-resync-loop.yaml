squall: 2
name: redis-resync-loop
summary: A Redis replica loops in full resyncs after a 4 s partition
description: >
  Does a Redis replica recover from a 4 s partition? Not with small buffers. The replica needs a
  full resync, which takes 4 s. Meanwhile new writes overflow its output buffer on the primary, so
  the resync starts again, until the load is reduced. The replica rejects all reads during this
  loop. A larger client-output-buffer-limit lets the resync finish, and a larger repl-backlog-size
  avoids it. The data (4 MB), the link (8 Mbit/s) and the buffers are scaled down to keep runs short.
  Redis 8 runs with `repl-rdb-channel no`, because its default avoids the loop.
labels: {class: metastable, tier: server}
time: {warmup: 0s, limit: 20s}

system:
  groups:
    - name: primary
      model: process
      nodes: 1
      options:
        requires: {redis-server: redis-server}
        environment: {BACKLOG: 256kb, BUFFER_LIMIT: 1mb}
        files:
          redis.conf: &settings |
            bind 0.0.0.0
            protected-mode no
            save ""
            rdbcompression no
            repl-timeout 2
            repl-ping-replica-period 1
            repl-diskless-sync-delay 0
            replica-serve-stale-data no
        setup:  # saves 1,000 values of 4,000 bytes
          - sh
          - -ec
          - |
            redis-server redis.conf --enable-debug-command yes &
            sleep 1
            redis-cli debug populate 1000 key 4000
            redis-cli shutdown save
            wait
        command:
          - sh
          - -c
          - |
            # By default, Redis 8 buffers the new writes on the replica instead.
            case $(redis-server --version) in *v=[1-7].*) ;; *) set -- --repl-rdb-channel no ;; esac
            exec redis-server redis.conf "$@" --repl-backlog-size $BACKLOG \
              --client-output-buffer-limit replica $BUFFER_LIMIT 0 0
        ready: {port: 6379}

    - name: replica
      model: process
      nodes: 1
      options:
        requires: {redis-server: redis-server}
        files: {redis.conf: *settings}
        command: [redis-server, redis.conf, --replicaof, primary-1, 6379]
        ready: {log: Finished with success}
        reads: any

network:
  default: {latency: 200us, bandwidth: 8mbit}
  clients: {latency: 200us, bandwidth: unlimited}

load:
  writes:
    rate: 25/s
    arrivals: uniform
    target: primary
    workload: {recordCount: 10, updateProportion: 100%, valueSize: 16KB, valueFormat: number}
  reads:
    rate: 50/s
    arrivals: uniform
    target: replica
    workload: {recordCount: 10, readProportion: 100%}

client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}

faults:
  - {name: blip, kind: NetworkChaos, action: partition, selector: {group: replica}, target: {group: primary}, at: 2s, duration: 4s}

metastability: {trigger: blip, within: 14s, probe: {kind: shed, to: 30%, for: 10s}}

sweep:
  system.groups.primary.options.environment.BACKLOG: [256kb, 4mb]
  system.groups.primary.options.environment.BUFFER_LIMIT: [1mb, 4mb]

expect:
  verdicts: {metastable: ["BACKLOG=256kb BUFFER_LIMIT=1mb"], stable: all}
seeds: 1..2
