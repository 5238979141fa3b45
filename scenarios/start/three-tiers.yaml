squall: 2
name: three-tiers
summary: Retries in a middle tier barely help during a database failover
description: >
  Do retries in a cache help while the database behind it fails over? Requests pass through web
  servers and a cache to a replicated SQL store, whose leader is killed. Users and web servers
  already retry, so further retries in the cache barely change the success rate. No acknowledged
  write is lost.
labels: {class: start, tier: pr}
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
captions:
  maxAttempts=1: no cache retries
  maxAttempts=3: cache retries
