squall: 2
name: pbs-wan
summary: Stale reads with partial quorums across three data centers (PBS)
description: >
  How often is a read stale right after a write, with a read quorum R and a write quorum W of 3
  replicas? Across three data centers and with R = W = 1, about two thirds are. Overlapping quorums
  prevent it, but are slower. The thresholds come from the formulas of Bailis et al.,
  "Probabilistically Bounded Staleness" (VLDB 2012).
labels: {class: availability, tier: nightly}
time: {warmup: 0s, limit: 100s, cpuLimit: 600s, window: 10m}
system:
  model: quorum
  nodes: 3
  options:
    observe: replicas
    readRepair: none
    hints: none
    storage: memory
    replicaTimeout: 1h
    timeout: 1h
    writeDelay: "38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms"
    ackDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    readDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    responseDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
  host: {cores: 1, cpu: {perMessage: 0s, perOperation: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 75ms, bandwidth: unlimited, order: any}
  clients: {latency: 0s}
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
seeds: 1..10
sweep:
  system.options.readQuorum: [1, 1, 2, 2, 3, 1]
  system.options.writeQuorum: [1, 2, 1, 2, 1, 3]
  load.pairs.thinkTime: [0s, 0s, 0s, 0s, 0s, 0s]
  time.limit: [900s, 15500s, 15500s, 30500s, 15700s, 16500s]
  thresholds:
    - {"gauge{name:client.stale}": ["avg > 0.6559", "avg < 0.6759"], "gauge{name:quorum.read-latency-us}": ["p(99.9) > 3322", "p(99.9) < 3598"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 53824", "p(99.9) < 58309"], "visibility": ["p(99.9) > 102.08ms @ 95%", "p(99.9) < 129.92ms @ 95%"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 3322", "p(99.9) < 3598"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 160848", "p(99.9) < 174252"], "gauge{name:client.stale}": ["avg < 0.001"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 145248", "p(99.9) < 157352"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 53824", "p(99.9) < 58309"], "visibility": ["p(99.9) > 27.368ms @ 95%", "p(99.9) < 34.832ms @ 95%"], "gauge{name:client.stale}": ["avg < 0.4"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 145248", "p(99.9) < 157352"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 160848", "p(99.9) < 174252"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 147648", "p(99.9) < 159952"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 53824", "p(99.9) < 58309"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 3322", "p(99.9) < 3598"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 231648", "p(99.9) < 250952"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
zip: {quorums: [system.options.readQuorum, system.options.writeQuorum, load.pairs.thinkTime, time.limit, thresholds]}
captions:
  readQuorum=1 writeQuorum=1 thinkTime=0s limit=900s: R=1, W=1
  readQuorum=1 writeQuorum=2 thinkTime=0s limit=15500s: R=1, W=2
  readQuorum=2 writeQuorum=1 thinkTime=0s limit=15500s: R=2, W=1
  readQuorum=2 writeQuorum=2 thinkTime=0s limit=30500s: R=2, W=2
  readQuorum=3 writeQuorum=1 thinkTime=0s limit=15700s: R=3, W=1
  readQuorum=1 writeQuorum=3 thinkTime=0s limit=16500s: R=1, W=3
  client.stale: share of stale reads
  quorum.read-latency-us: read latency
  quorum.write-latency-us: write latency
