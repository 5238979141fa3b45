squall: 2
name: pbs-strict
summary: Overlapping quorums (R + W > N) prevent stale reads under faults
description: >
  Do overlapping quorums prevent stale reads despite faults? Three replicas crash, lose power and
  are partitioned. If the read quorum R and the write quorum W add up to more than 3, no read is
  stale, and each key is linearizable. With R = W = 1, reads miss acknowledged writes.
labels: {class: availability, tier: pr}
time: {warmup: 0s, limit: 16s, cpuLimit: 120s, window: 1s}
system:
  model: quorum
  nodes: 3
  options:
    readQuorum: 2
    writeQuorum: 2
    readRepair: blocking
    hints: coordinator
    storage: disk
    replicaTimeout: 100ms
    timeout: 500ms
    writeDelay: "38% pareto 1.05ms 1.51 + 62% exponential 5.464481ms"
    ackDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    readDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
    responseDelay: "91.22% pareto 0.235ms 10 + 8.78% exponential 0.602410ms"
  host: {cores: 1, cpu: {perMessage: 0s, perOperation: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 100us, bandwidth: unlimited, order: any}
disk:
  default: {fsync: {latency: 100us}}
load:
  mixed:
    executor: constant-vus
    vus: 20
    workload: {recordCount: 20, requestDistribution: uniform, readProportion: 50%, updateProportion: 50%}
client:
  count: 20
  deadline: 1s
  timeout: 1s
  route: random
  retry: {maxAttempts: 1}
faults:
  - {name: crashes, kind: NodeChaos, action: kill, mode: one, every: {mean: 4s, distribution: exponential}, duration: 1s, between: [1s, 13s]}
  - {name: power, kind: NodeChaos, action: power-loss, mode: one, every: {mean: 6s, distribution: exponential}, duration: 1s, between: [1s, 13s]}
  - {name: cut-off, kind: NetworkChaos, action: partition, mode: one, every: {mean: 5s, distribution: exponential}, duration: 1s, between: [1s, 13s]}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - sometimes: {probe: quorum.hinted}
expect: {violated: [no-lost-acked-write, linearizable], cells: [readQuorum=1 writeQuorum=1]}
seeds: 1..4
sweep:
  system.options.readQuorum: [2, 3, 1, 1]
  system.options.writeQuorum: [2, 1, 3, 1]
  thresholds:
    - {"gauge{name:client.stale}": ["avg == 0"]}
    - {"gauge{name:client.stale}": ["avg == 0"]}
    - {"gauge{name:client.stale}": ["avg == 0"]}
    - {"gauge{name:client.stale}": ["avg > 0.001"]}
zip: {quorums: [system.options.readQuorum, system.options.writeQuorum, thresholds]}
captions:
  readQuorum=2 writeQuorum=2: R=2, W=2
  readQuorum=3 writeQuorum=1: R=3, W=1
  readQuorum=1 writeQuorum=3: R=1, W=3
  readQuorum=1 writeQuorum=1: R=1, W=1
