squall: 2
name: pbs-disk
summary: "Stale reads with partial quorums: LinkedIn disk latencies (PBS)"
description: >
  How often is a read stale right after a write, with a read quorum R and a write quorum W of 3
  replicas? With LinkedIn's disk latencies and R = W = 1, about 56% are. Waiting before the read
  lowers that, and overlapping quorums prevent it. The thresholds come from the formulas of Bailis
  et al., "Probabilistically Bounded Staleness" (VLDB 2012).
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
  system.options.readQuorum: [1, 1, 1, 1, 1, 2, 2, 3, 1]
  system.options.writeQuorum: [1, 1, 1, 1, 2, 1, 2, 1, 3]
  load.pairs.thinkTime: [0s, 44528us, 56672us, 10000us, 0s, 0s, 0s, 0s, 0s]
  time.limit: [250s, 9156s, 11584s, 2250s, 500s, 270s, 530s, 300s, 1200s]
  thresholds:
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10557", "p(99.9) < 11437", "med > 1444", "med < 1565"], "gauge{name:client.stale}": ["avg > 0.5531", "avg < 0.5731"], "visibility": ["p(99.9) > 44.528ms @ 95%", "p(99.9) < 56.672ms @ 95%"]}
    - {"gauge{name:client.stale}": ["avg > 0.001"]}
    - {"gauge{name:client.stale}": ["avg < 0.001"]}
    - {"gauge{name:client.stale}": ["avg > 0.0637", "avg < 0.0837"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 20016", "p(99.9) < 21684"], "visibility": ["p(99.9) > 41.8ms @ 95%", "p(99.9) < 53.2ms @ 95%"], "gauge{name:client.stale}": ["avg < 0.4"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 1560", "p(99.9) < 1690"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10557", "p(99.9) < 11437"], "visibility": ["p(99.9) > 12.496ms @ 95%", "p(99.9) < 15.904ms @ 95%"], "gauge{name:client.stale}": ["avg < 0.4"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 1560", "p(99.9) < 1690"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 20016", "p(99.9) < 21684"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 3965", "p(99.9) < 4295"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10557", "p(99.9) < 11437"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 105984", "p(99.9) < 114816"], "gauge{name:client.stale}": ["avg == 0"], "visibility": ["max == 0s"]}
zip: {quorums: [system.options.readQuorum, system.options.writeQuorum, load.pairs.thinkTime, time.limit, thresholds]}
captions:
  readQuorum=1 writeQuorum=1 thinkTime=0s limit=250s: R=1, W=1
  readQuorum=1 writeQuorum=1 thinkTime=44528us limit=9156s: R=1, W=1, read 45 ms later
  readQuorum=1 writeQuorum=1 thinkTime=56672us limit=11584s: R=1, W=1, read 57 ms later
  readQuorum=1 writeQuorum=1 thinkTime=10000us limit=2250s: R=1, W=1, read 10 ms later
  readQuorum=1 writeQuorum=2 thinkTime=0s limit=500s: R=1, W=2
  readQuorum=2 writeQuorum=1 thinkTime=0s limit=270s: R=2, W=1
  readQuorum=2 writeQuorum=2 thinkTime=0s limit=530s: R=2, W=2
  readQuorum=3 writeQuorum=1 thinkTime=0s limit=300s: R=3, W=1
  readQuorum=1 writeQuorum=3 thinkTime=0s limit=1200s: R=1, W=3
  client.stale: share of stale reads
