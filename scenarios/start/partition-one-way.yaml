squall: 2
name: partition-one-way
summary: Raft stays linearizable when a one-way partition isolates the leader
description: >
  Does Raft stay correct if the leader can receive but not send? Its messages are dropped for 6 s,
  as with a failing switch, while clients still reach every node. The followers elect a new leader.
  No acknowledged write is lost, and the history stays linearizable.
labels: {class: start, tier: pr}
time: {warmup: 2s, limit: 25s, window: 100ms}
system:
  model: raft-sqlite
  nodes: 3
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 500us, jitter: 100us, distribution: exponential, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 100/s
    arrivals: poisson
    workload: {recordCount: 100, requestDistribution: zipfian, scrambled: false, readProportion: 50%, updateProportion: 50%}
client:
  count: 10
  deadline: 5s
  timeout: 800ms
  retry: {maxAttempts: 6, backoff: exponential, initialBackoff: 50ms, maxBackoff: 500ms, jitter: full}
faults:
  - {name: deaf-followers, kind: NetworkChaos, action: partition, direction: to, mode: one, selector: {role: leader}, at: 6s, duration: 6s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - sometimes: {probe: raft.leader-changed}
  - eventually: {predicate: "goodput >= 0.9 * baseline", after: last-fault, within: 10s, name: recovers}
expect: pass
seeds: 1..20
