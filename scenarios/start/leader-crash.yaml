squall: 2
name: leader-crash
summary: A Raft cluster survives a leader crash and random faults
description: >
  Does a Raft cluster keep its data when the leader crashes? The leader of 5 replicas is killed, and
  each seed adds random faults such as pauses, partitions and power loss. No acknowledged write is
  lost, the history is linearizable, and the store recovers. Run this scenario first after changing
  the code under test.
labels: {class: start, tier: pr, recommended: "yes"}
time: {warmup: 2s, limit: 40s, cpuLimit: 60s, window: 100ms}
system:
  model: raft-sqlite
  options: {preVote: true}
  nodes: 5
  host: {cores: 1, cpu: {perMessage: 5us, perOperation: 10us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  steady:
    executor: constant-arrival-rate
    rate: 50/s
    arrivals: poisson
    workload: {recordCount: 200, requestDistribution: zipfian, scrambled: false, readProportion: 50%, updateProportion: 50%}
client:
  count: 10
  deadline: 5s
  timeout: 1s
  retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
faults:
  - {name: leader-kill, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 5s, duration: 3s, swarm: false}
  - {name: crashes, kind: NodeChaos, action: kill, mode: one, every: {mean: 6s, distribution: exponential}, duration: 1s, between: [6s, 28s]}
  - {name: pauses, kind: NodeChaos, action: pause, mode: one, every: {mean: 8s, distribution: exponential}, duration: 1500ms, between: [6s, 28s]}
  - {name: power, kind: NodeChaos, action: power-loss, mode: random-max-percent, value: 60%, every: {mean: 10s, distribution: exponential}, duration: 1s, between: [6s, 28s]}
  - {name: split, kind: NetworkChaos, action: partition, mode: minority, every: {mean: 8s, distribution: exponential}, duration: 2s, between: [6s, 28s]}
  - {name: one-way, kind: NetworkChaos, action: partition, direction: to, mode: one, every: {mean: 8s, distribution: exponential}, duration: 2s, between: [6s, 28s]}
  - {name: late, kind: NetworkChaos, action: delay, mode: minority, delay: {latency: 20ms, jitter: 20ms, distribution: exponential}, every: {mean: 8s, distribution: exponential}, duration: 2s, between: [6s, 28s], direction: both}
  - {name: lossy, kind: NetworkChaos, action: loss, mode: all, loss: 5%, every: {mean: 8s, distribution: exponential}, duration: 2s, between: [6s, 28s], direction: both}
  - {name: slow-disk, kind: IOChaos, action: latency, mode: one, methods: [fsync], delay: {latency: 200ms}, percent: 30%, every: {mean: 8s, distribution: exponential}, duration: 3s, between: [6s, 28s]}
swarm: true
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: raft.committed-durable}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
  - always: {consistency: linearizable}
  - sometimes: {probe: raft.leader-changed}
  - sometimes: {probe: client.retried-after-timeout}
  - eventually: {predicate: "goodput >= 0.8 * baseline", after: last-fault, within: 10s, name: recovers}
knownDefects:
  - {check: raft.committed-durable, library: "libraft 0.15.0", reason: "a follower acknowledges its last stored index even when its tail is stale (fixed upstream after 0.15.0)"}
  - {check: raft.leader-completeness, library: "libraft 0.15.0", reason: "follows from the false acknowledgement"}
  - {check: state-machine-agreement, library: "libraft 0.15.0", reason: "follows from the false acknowledgement"}
expect: pass
seeds: 1..12
