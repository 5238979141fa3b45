squall: 2
name: retry-storm
summary: Naive retries keep a Raft store down after a 10 s leader pause
description: >
  A replicated SQL store runs near its CPU capacity at 120 requests per second, and its leader
  pauses for 10 s. With naive retries, goodput stays at zero after the pause. The control run
  without the pause is healthy, and 75 s without retries drains the log and restores service:
  metastable. With full jitter and a retry budget (`aws-standard`), the same store recovers by
  itself within 15 s.
labels: {class: metastable, tier: pr, recommended: "yes"}
time: {warmup: 5s, limit: 45s, cpuLimit: 120s, window: 500ms}
system:
  model: raft-sqlite
  nodes: 3
  host: {cores: 1, queue: {limit: 2000}, cpu: {perMessage: 1ms, perOperation: 2500us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    startTime: 3s
    rate: 120/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: zipfian, scrambled: false, readProportion: 50%, updateProportion: 50%}
client:
  count: 20
  deadline: 20s
  timeout: 500ms
  retry: {preset: naive}
faults:
  - {name: leader-stall, kind: NodeChaos, action: pause, mode: one, selector: {role: leader}, at: 15s, duration: 10s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: state-machine-agreement}
metastability: {trigger: leader-stall, probe: {kind: retries-off, for: 75s}, within: 15s}
expect: {verdicts: {metastable: [preset=naive], stable: all}}
seeds: 1..5
sweep:
  client.retry.preset: [naive, aws-standard]
