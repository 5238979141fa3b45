squall: 2
name: pbs-ymmr
summary: "Stale reads with partial quorums: Yammer latencies (PBS)"
description: >
  How often is a read stale right after a write, with a read quorum R and a write quorum W of 3
  replicas? With Yammer's latencies and R = W = 1, about 11% are. Overlapping quorums prevent it,
  but are slower. The thresholds come from the formulas of Bailis et al., "Probabilistically Bounded
  Staleness" (VLDB 2012).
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
    writeDelay: "93.9% pareto 3ms 3.35 + 6.1% exponential 357.142857ms"
    ackDelay: "98.2% pareto 1.5ms 3.8 + 1.8% exponential 46.082949ms"
    readDelay: "98.2% pareto 1.5ms 3.8 + 1.8% exponential 46.082949ms"
    responseDelay: "98.2% pareto 1.5ms 3.8 + 1.8% exponential 46.082949ms"
  host: {cores: 1, cpu: {perMessage: 0s, perOperation: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited, order: any}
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
  time.limit: [850s, 1500s, 950s, 1600s, 1200s, 7000s]
  thresholds:
    - {"gauge{name:client.stale}": ["avg > 0.1030", "avg < 0.1230"], "gauge{name:quorum.read-latency-us}": ["p(99.9) > 5386", "p(99.9) < 5834"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10675", "p(99.9) < 11565"], "visibility": ["p(99.9) > 1286.56ms @ 95%", "p(99.9) < 1637.44ms @ 95%"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 5386", "p(99.9) < 5834"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 416064", "p(99.9) < 450736"], "visibility": ["p(99.9) > 1279.52ms @ 95%", "p(99.9) < 1628.48ms @ 95%"], "gauge{name:client.stale}": ["avg < 0.4"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 31824", "p(99.9) < 34476"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10675", "p(99.9) < 11565"], "visibility": ["p(99.9) > 196.24ms @ 95%", "p(99.9) < 249.76ms @ 95%"], "gauge{name:client.stale}": ["avg < 0.4"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 31824", "p(99.9) < 34476"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 416064", "p(99.9) < 450736"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 209760", "p(99.9) < 227240"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10675", "p(99.9) < 11565"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 5386", "p(99.9) < 5834"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 1805760", "p(99.9) < 1956240"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
zip: {quorums: [system.options.readQuorum, system.options.writeQuorum, load.pairs.thinkTime, time.limit, thresholds]}
captions:
  readQuorum=1 writeQuorum=1 thinkTime=0s limit=850s: R=1, W=1
  readQuorum=1 writeQuorum=2 thinkTime=0s limit=1500s: R=1, W=2
  readQuorum=2 writeQuorum=1 thinkTime=0s limit=950s: R=2, W=1
  readQuorum=2 writeQuorum=2 thinkTime=0s limit=1600s: R=2, W=2
  readQuorum=3 writeQuorum=1 thinkTime=0s limit=1200s: R=3, W=1
  readQuorum=1 writeQuorum=3 thinkTime=0s limit=7000s: R=1, W=3
  client.stale: share of stale reads
  quorum.read-latency-us: read latency
  quorum.write-latency-us: write latency
