# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
name: valkey-healthy
summary: A chain of replicas catches up after its middle node restarts
labels: {form: healthy}
time: {warmup: 0s, limit: 10s}
system:
  groups:
    - name: db
      model: process
      nodes: 3
      options:
        protocol: redis
        requires: {valkey-server: valkey-server, valkey-cli: valkey-tools}
        credentials: {user: shop, password: secret, database: "2"}
        keyPrefix: "shop:"
        files:
          valkey.conf: |
            protected-mode no
            save ""
            repl-diskless-sync-delay 0
            repl-diskless-load swapdb
            requirepass admin
            user shop on >secret ~shop:* +@all -@dangerous +role
            user copier on >first +psync +replconf +ping
            masteruser copier
            masterauth first
        environment: {REDISCLI_AUTH: admin}
        command: [valkey-server, valkey.conf]
        arguments:
          n2: [--replicaof, n1, "6379"]
          n3: [--replicaof, n2, "6379"]
        ready: {port: 6379}
load:
  writes: {rate: 30/s, target: db, workload: {recordCount: 200, requestDistribution: uniform, updateProportion: 80%}}
client: {timeout: 500ms, deadline: 2s, retry: {maxAttempts: 4}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 4s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..1
