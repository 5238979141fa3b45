squall: 2
name: redis-loses-writes
summary: Redis loses acknowledged writes on failover, even with WAIT 1
description: >
  Does WAIT prevent lost writes in a Redis failover? An unmodified primary is cut off from some of
  its 2 replicas, and an operator promotes one. Without WAIT and with WAIT 1, acknowledged writes
  are lost. With WAIT 2 none is lost, but no write succeeds while a replica is unreachable.
labels: {class: replication, tier: pr, recommended: "yes"}
time: {warmup: 1s, limit: 9s, window: 100ms}
system:
  model: process
  nodes: 3
  options:
    command: [redis-server, --save, "", --protected-mode, "no", --repl-diskless-sync-delay, "0"]
    arguments: {n2: [--replicaof, n1, "6379"], n3: [--replicaof, n1, "6379"]}
    tell: [REPLICAOF NO ONE, REPLICAOF n2 6379]
    waitTimeout: 200ms
load:
  writes: {rate: 50/s, workload: {recordCount: 20, updateProportion: 80%}}
client: {timeout: 500ms, deadline: 2s, retry: {maxAttempts: 4}}
faults:
  - {name: replica-dies, kind: NodeChaos, action: kill, selector: {node: n3}, at: 1500ms, duration: 300ms}
  - name: cable
    kind: NetworkChaos
    action: partition
    mode: random-max-percent
    value: 100%
    selector: {node: [n2, n3]}
    at: 3s
    duration: 3s
  - {name: promote, kind: AppChaos, action: signal, signal: tell, value: 1, selector: {node: n2}, at: 5s}
  - {name: follow, kind: AppChaos, action: signal, signal: tell, value: 2, mode: all, selector: {node: [n1, n3]}, at: 5s}
sweep:
  system.options.wait: [0, 1, 2]
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.runs}
expect: {violated: [no-lost-acked-write], cells: [wait=0, wait=1]}
seeds: 1..4
captions:
  wait=0: no WAIT
  wait=1: WAIT 1
  wait=2: WAIT 2
