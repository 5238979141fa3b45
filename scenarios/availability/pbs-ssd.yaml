squall: 2
name: pbs-ssd
summary: "Stale reads with partial quorums: LinkedIn SSD latencies (PBS)"
description: >
  How often is a read stale right after a write, with a read quorum R and a write quorum W of 3
  replicas? With LinkedIn's SSD latencies and R = W = 1, about 3% are. Overlapping quorums prevent
  it, but are slower. The thresholds come from the formulas of Bailis et al., "Probabilistically
  Bounded Staleness" (VLDB 2012).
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
    writeDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    ackDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    readDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    responseDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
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
  time.limit: [87s, 105s, 103s, 110s, 140s, 140s]
  thresholds:
    - {"gauge{name:client.stale}": ["avg > 0.0166", "avg < 0.0366"], "gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679", "med > 469", "med < 508"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "visibility": ["p(99.9) > 1.7248ms @ 95%", "p(99.9) < 2.1952ms @ 95%"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 1565", "p(99.9) < 1695"], "visibility": ["p(99.9) > 1.6544ms @ 95%", "p(99.9) < 2.1056ms @ 95%"], "gauge{name:client.stale}": ["avg < 0.4"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 1565", "p(99.9) < 1695"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:client.stale}": ["avg < 0.001"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 1565", "p(99.9) < 1695"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 1565", "p(99.9) < 1695"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 3965", "p(99.9) < 4295"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 3946", "p(99.9) < 4274"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
zip: {quorums: [system.options.readQuorum, system.options.writeQuorum, load.pairs.thinkTime, time.limit, thresholds]}
captions:
  readQuorum=1 writeQuorum=1 thinkTime=0s limit=87s: R=1, W=1
  readQuorum=1 writeQuorum=2 thinkTime=0s limit=105s: R=1, W=2
  readQuorum=2 writeQuorum=1 thinkTime=0s limit=103s: R=2, W=1
  readQuorum=2 writeQuorum=2 thinkTime=0s limit=110s: R=2, W=2
  readQuorum=3 writeQuorum=1 thinkTime=0s limit=140s: R=3, W=1
  readQuorum=1 writeQuorum=3 thinkTime=0s limit=140s: R=1, W=3
  client.stale: share of stale reads
  quorum.read-latency-us: read latency
  quorum.write-latency-us: write latency
