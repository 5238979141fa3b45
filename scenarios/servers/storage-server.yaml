# Does my storage server survive crashes and disk errors?
# Replace the server's command, and adapt storage_client.py to its protocol.
squall: 2
name: storage-server
summary: A key-value server keeps its writes through crashes and disk errors
description: >
  Does a server with a write-ahead log keep acknowledged writes through crashes, power losses and
  disk errors, on four file systems? Yes, because it syncs its log and its directory, and stops
  after a disk error. Replace the server with your own.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 9s}

system:
  groups:
    - name: db
      model: process
      nodes: 1
      host: {restart: {limit: 80, interval: 1h}}  # the limit ends a crash loop
      options:
        protocol: none
        requires: {python3: python3}
        # Your server. Make its log segments and compaction thresholds small, so that they are
        # reached after about 30 writes.
        command: [python3, -S, ./storage_server.py]
        ready: {port: 7000}
        # A server may stop after a failed disk call, but SIGSEGV is a bug. Add your server's status.
        expectedExit: {after: disk-error, status: [1, 2, 101, 255, SIGABRT, SIGBUS]}
      faultModel:
        # Remove what your server does not claim to survive. `corruption` needs several nodes.
        tolerates: [kill, power-loss, disk-error, full-disk, short-write, corruption, races]
        timeout: 200ms  # crashes last about this long

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {python3: python3}
        command: [python3, -S, ./storage_client.py]

disk:
  varyFilesystem: [ext4, xfs, btrfs, posix]  # the seeds take turns with these

load:
  # Each value is a word of 100 bytes (`valueSize`). Remove `deletes` if your server has none.
  writes: {rate: 40/s, target: app, workload: {recordCount: 30, updateProportion: 85%, valueFormat: text, deletes: 15%}}

faultMix: {quiet: 2s}  # the time without faults at the end, in which the server must recover

checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - always: {invariant: stays-writable}

seeds: 1..200
