squall: 2
name: retry-storm
summary: Naive retries keep a Raft store down after a 10 s leader pause
description: >
  Does a busy Raft store recover after its leader pauses for 10 s? With naive retries it does not:
  it stays down until retries are turned off. With jitter and a retry budget (`aws-standard`), the
  same store recovers by itself.
labels: {class: metastable, tier: pr}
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
captions:
  preset=naive: naive retries
  preset=aws-standard: jitter and a retry budget
