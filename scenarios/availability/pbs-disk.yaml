squall: 2
name: pbs-disk
summary: "Stale reads with partial quorums: LinkedIn disk latencies (PBS)"
description: >
  Three replicas use the LinkedIn disk latency fits of Bailis et al., "Probabilistically Bounded
  Staleness" (VLDB 2012). A client reads each key as soon as its write is acknowledged. Results must
  match a separate simulation of the paper's formulas: p99.9 latency within 4%, stale reads within 1
  point, and 99.9% t-visibility within 12%. Overlapping quorums give no stale reads. As a
  cross-check, over 0.1% of reads are stale at 0.88 times the t-visibility, and fewer at 1.12 times.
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
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 20016", "p(99.9) < 21684"], "visibility": ["p(99.9) > 41.8ms @ 95%", "p(99.9) < 53.2ms @ 95%"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 1560", "p(99.9) < 1690"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10557", "p(99.9) < 11437"], "visibility": ["p(99.9) > 12.496ms @ 95%", "p(99.9) < 15.904ms @ 95%"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 1560", "p(99.9) < 1690"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 20016", "p(99.9) < 21684"], "gauge{name:client.stale}": ["max == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 3965", "p(99.9) < 4295"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 10557", "p(99.9) < 11437"], "gauge{name:client.stale}": ["max == 0"], "visibility": ["max == 0s"]}
    - {"gauge{name:quorum.read-latency-us}": ["p(99.9) > 627", "p(99.9) < 679"], "gauge{name:quorum.write-latency-us}": ["p(99.9) > 105984", "p(99.9) < 114816"], "gauge{name:client.stale}": ["max == 0"], "visibility": ["max == 0s"]}
zip: {quorums: [system.options.readQuorum, system.options.writeQuorum, load.pairs.thinkTime, time.limit, thresholds]}
