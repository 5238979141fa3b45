# A Redis replica that falls out of the backlog needs a full resynchronization. The writes during that transfer
# overflow its output buffer, so the primary disconnects it, and the transfer starts again. Clients see no error.
# Source: the example redis-resync-loop.
squall: 2
name: redis-resync
time: {warmup: 0s, limit: 40s}

system:
  groups:
    - name: primary
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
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
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        requires: {redis-server: redis-server}
        files: {redis.conf: *settings}
        command: [redis-server, redis.conf, --replicaof, primary-1, 6379]
        ready: {log: Finished with success}

network:
  default: {latency: 200us, bandwidth: 8mbit}
  clients: {latency: 200us, bandwidth: unlimited}

load:
  writes:
    rate: 25/s
    arrivals: uniform
    target: primary
    workload: {recordCount: 10, updateProportion: 100%, valueSize: 16KB}

client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}

faultMix: true
