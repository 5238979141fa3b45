squall: 2
name: retry-presets-by-queue
summary: Six retry policies against four queue disciplines on a Raft store
description: >
  Should a retry storm be fixed in the clients or in the queue? The leader of a busy Raft store
  pauses for 10 s. With a FIFO queue, naive retries and Envoy's policy keep it down, while gRPC's
  and AWS's recover. LIFO and earliest deadline first recover under every policy. CoDel fails only
  with naive retries.
labels: {class: metastable, tier: soak}
time: {warmup: 4s, limit: 36s, cpuLimit: 120s, window: 500ms}
system:
  groups:
    - name: front
      model: server
      nodes: 1
      options: {target: store, servers: 8, serviceTime: 1us, serviceLaw: deterministic, uses: time, queueLimit: 2000, onFull: drop, discipline: fifo, deadlineSlack: 50ms}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: store, deadline: 2s, timeout: 500ms, retry: {preset: none}}
    - name: store
      model: raft-sqlite
      nodes: 3
      host: {cores: 1, queue: {limit: 10000}, cpu: {perMessage: 200us, perOperation: 2ms}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  users:
    executor: constant-arrival-rate
    startTime: 2s
    rate: 200/s
    arrivals: poisson
    target: front
    workload: {recordCount: 1000, requestDistribution: zipfian, scrambled: false, readProportion: 50%, updateProportion: 50%}
client:
  count: 100
  deadline: 20s
  timeout: 500ms
  lateAnswers: ignore
  retry: {preset: naive}
faults:
  - {name: leader-stall, kind: NodeChaos, action: pause, mode: one, selector: {group: store, role: leader}, at: 8s, duration: 10s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
metastability: {trigger: leader-stall, probe: {kind: retries-off, for: 40s}, within: 15s}
expect:
  verdicts:
    metastable: [discipline=fifo preset=naive, discipline=fifo preset=envoy, discipline=codel preset=naive]
    stable: all
seeds: 1..3
sweep:
  system.groups[0].options.discipline: [fifo, lifo, codel, deadline]
  client.retry.preset: [none, naive, grpc, aws-standard, aws-standard-2020, envoy]
