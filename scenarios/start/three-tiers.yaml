squall: 2
name: three-tiers
summary: Retries multiply across web, cache and store tiers during failover
description: >
  Web servers, a cache and a replicated SQL store are each called with 3 attempts, so one request
  can become 27 during a leader election. Cache retries raise the store's peak load further, and
  barely improve the success rate. Retry in one tier only. `squall replay three-tiers --trace text
  --from 11s --until 12s` shows the attempts. No acknowledged write is lost and keys stay
  linearizable, but not with `--set system.groups[1].nodes=2` or `--set
  system.groups[1].options.lease=false`.
labels: {class: start, tier: pr, recommended: "yes"}
time: {warmup: 3s, limit: 30s, cpuLimit: 60s, window: 100ms}
system:
  groups:
    - name: web
      model: proxy
      nodes: 2
      options: {target: cache}
      host: {cores: 2, cpu: {perMessage: 20us, perOperation: 50us}}
      client: {target: cache, timeout: 1500ms, deadline: 5s, route: random, retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 10ms, maxBackoff: 10ms}}
    - name: cache
      model: cache
      nodes: 1
      options: {target: store, capacity: 100}
      host: {cores: 1, cpu: {perMessage: 10us, perOperation: 10us}}
      client: {target: store, timeout: 400ms, deadline: 5s, retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 10ms, maxBackoff: 10ms}}
    - name: store
      model: raft-sqlite
      nodes: 3
      host: {cores: 1, cpu: {perMessage: 5us, perOperation: 100us}}
network:
  default: {latency: 250us, jitter: 50us, distribution: lognormal, order: fifo}
disk:
  default: {fsync: {latency: 800us, p99: 4ms}}
load:
  users:
    executor: constant-arrival-rate
    startTime: 2s
    rate: 100/s
    arrivals: poisson
    target: web
    workload: {recordCount: 200, requestDistribution: zipfian, scrambled: false, readProportion: 80%, updateProportion: 20%}
client:
  count: 50
  deadline: 10s
  timeout: 3s
  route: random
  retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}
faults:
  - {name: leader-crash, kind: NodeChaos, action: kill, mode: one, selector: {group: store, role: leader}, at: 10s, duration: 3s}
checks:
  - always: {invariant: raft.election-safety}
  - always: {invariant: raft.log-matching}
  - always: {invariant: raft.leader-completeness}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - sometimes: {probe: raft.leader-changed}
  - sometimes: {probe: cache.hit}
  - eventually: {predicate: "goodput >= 0.9 * baseline", after: last-fault, within: 10s, name: recovers}
expect: pass
seeds: 1..10
sweep:
  system.groups[1].client.retry.maxAttempts: [1, 3]
