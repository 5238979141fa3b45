squall: 2
name: pbs-sweeps
summary: Stale reads by replica count and write latency (PBS, R = W = 1)
description: >
  What makes reads stale if reads and writes each wait for only one replica? A client reads each key
  right after writing it. More replicas and slower writes both raise the share of stale reads.
  Waiting 1 ms after a fast write removes nearly all of them. The thresholds come from the formulas
  of Bailis et al., "Probabilistically Bounded Staleness" (VLDB 2012).
labels: {class: availability, tier: pr}
time: {warmup: 0s, limit: 20s, cpuLimit: 120s, window: 10s}
system:
  model: quorum
  nodes: 3
  options:
    replicas: 3
    observe: replicas
    readQuorum: 1
    writeQuorum: 1
    readRepair: none
    hints: none
    storage: memory
    replicaTimeout: 1h
    timeout: 1h
    writeDelay: exponential 1ms
    ackDelay: exponential 1ms
    readDelay: exponential 1ms
    responseDelay: exponential 1ms
  host: {cores: 1, cpu: {perMessage: 0s, perOperation: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited, order: any}
load:
  pairs:
    executor: constant-vus
    vus: 1
    thinkTime: 0s
    workload: {recordCount: 1, order: update-then-read, valueSize: 0B}
client:
  count: 1
  deadline: 1h
  timeout: 1h
  route: random
  retry: {maxAttempts: 1}
expect: pass
seeds: 1..2
sweep:
  system.nodes: [2, 3, 5, 10, 3, 3, 3, 3, 3, 3, 3]
  system.options.replicas: [2, 3, 5, 10, 3, 3, 3, 3, 3, 3, 3]
  system.options.writeDelay:
    - "38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms"
    - "38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms"
    - "38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms"
    - "38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms"
    - "exponential 0.25ms"
    - "exponential 0.5ms"
    - "exponential 1ms"
    - "exponential 2ms"
    - "exponential 5ms"
    - "exponential 10ms"
    - "exponential 0.25ms"
  system.options.ackDelay:
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
  system.options.readDelay:
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
  system.options.responseDelay:
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
    - "exponential 1ms"
  load.pairs.thinkTime: [0s, 0s, 0s, 0s, 0s, 0s, 0s, 0s, 0s, 0s, 1ms]
  # The load ends first, because a slow request that is in flight at the end would count as failed.
  time.limit: [15s, 15s, 15s, 15s, 26s, 26s, 26s, 26s, 41s, 121s, 61s]
  load.pairs.duration: [14s, 14s, 14s, 14s, 25s, 25s, 25s, 25s, 40s, 120s, 60s]
  thresholds:
    - {"gauge{name:client.stale}": ["avg > 0.4146", "avg < 0.4346"]}
    - {"gauge{name:client.stale}": ["avg > 0.5530", "avg < 0.5730"]}
    - {"gauge{name:client.stale}": ["avg > 0.6701", "avg < 0.6901"]}
    - {"gauge{name:client.stale}": ["avg > 0.7799", "avg < 0.7999"]}
    - {"gauge{name:client.stale}": ["avg > 0.0477", "avg < 0.0677"]}
    - {"gauge{name:client.stale}": ["avg > 0.1236", "avg < 0.1436"]}
    - {"gauge{name:client.stale}": ["avg > 0.2378", "avg < 0.2578"]}
    - {"gauge{name:client.stale}": ["avg > 0.3650", "avg < 0.3850"]}
    - {"gauge{name:client.stale}": ["avg > 0.5030", "avg < 0.5230"]}
    - {"gauge{name:client.stale}": ["avg > 0.5712", "avg < 0.5912"], "visibility": ["p(99.9) > 56.1ms", "p(99.9) < 71.5ms"]}
    - {"gauge{name:client.stale}": ["avg > 0.0004", "avg < 0.0018"]}
zip: {laws: [system.nodes, system.options.replicas, system.options.writeDelay, system.options.ackDelay, system.options.readDelay, system.options.responseDelay, load.pairs.thinkTime, time.limit, load.pairs.duration, thresholds]}
captions:
  nodes=2 replicas=2 thinkTime=0s limit=15s duration=14s: 2 replicas on disks
  nodes=3 replicas=3 thinkTime=0s limit=15s duration=14s: 3 replicas on disks
  nodes=5 replicas=5 thinkTime=0s limit=15s duration=14s: 5 replicas on disks
  nodes=10 replicas=10 thinkTime=0s limit=15s duration=14s: 10 replicas on disks
  ? nodes=3 replicas=3 writeDelay=exponential 0.25ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=0s limit=26s duration=25s
  : 0.25 ms writes
  ? nodes=3 replicas=3 writeDelay=exponential 0.5ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=0s limit=26s duration=25s
  : 0.5 ms writes
  ? nodes=3 replicas=3 writeDelay=exponential 1ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=0s limit=26s duration=25s
  : 1 ms writes
  ? nodes=3 replicas=3 writeDelay=exponential 2ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=0s limit=26s duration=25s
  : 2 ms writes
  ? nodes=3 replicas=3 writeDelay=exponential 5ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=0s limit=41s duration=40s
  : 5 ms writes
  ? nodes=3 replicas=3 writeDelay=exponential 10ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=0s limit=121s duration=120s
  : 10 ms writes
  ? nodes=3 replicas=3 writeDelay=exponential 0.25ms ackDelay=exponential 1ms readDelay=exponential 1ms
    responseDelay=exponential 1ms thinkTime=1ms limit=61s duration=60s
  : 0.25 ms writes, read 1 ms later
