# While a Kvrocks replica fetches a checkpoint, the primary flushes its memtable and deletes the WAL that follows the
# checkpoint. The replica then needs another checkpoint, which the primary creates only after the last one has been
# unused for 30 s. Clients see no error. Only flushes and compactions delete expired WAL files.
# Sources: https://github.com/apache/kvrocks/issues/1319 and https://github.com/apache/kvrocks/issues/2833
squall: 2
name: kvrocks-full-sync
time: {warmup: 0s, limit: 60s}

system:
  groups:
    - name: primary
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: redis
        requires: {kvrocks: kvrocks}
        environment: {WAL_TTL_S: 1}
        files: &files
          kvrocks.conf: |
            bind 0.0.0.0
            port 6379
            dir data
            log-dir stdout
            workers 1
            rocksdb.compression no
            rocksdb.write_buffer_size 1
        command: [sh, -c, exec kvrocks -c kvrocks.conf --rocksdb.wal_ttl_seconds $WAL_TTL_S]
        ready: {port: 6379}

    - name: replica
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: redis
        requires: {kvrocks: kvrocks}
        files: *files
        command: [kvrocks, -c, kvrocks.conf, --slaveof, primary-1 6379]
        ready: {log: PSync is ok}

network:
  default: {latency: 200us, bandwidth: 8mbit}
  clients: {latency: 200us, bandwidth: unlimited}

load:
  writes:
    rate: 25/s
    arrivals: uniform
    target: primary
    workload: {recordCount: 450, requestDistribution: uniform, updateProportion: 100%, valueSize: 16KB}

client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}

faultMix: true
