# n1 is the primary, and its replica n2 crashes once. There is no automatic failover.
squall: 2
name: redis-base
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 2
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
    command:
      - sh
      - -c
      - |
        [ ${{index}} = 1 ] || set -- --replicaof n1 6379 "$@"
        exec redis-server redis.conf "$@"
      - sh
    ready: {port: 6379}
load:
  writes: {rate: 15/s, workload: {recordCount: 40, requestDistribution: uniform, updateProportion: 90%}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 2s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1
