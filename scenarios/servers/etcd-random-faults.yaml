squall: 2
extends: etcd.yaml
name: etcd-random-faults
summary: etcd keeps its guarantees under random packet loss, partitions, kills and power losses
description: >
  Do three etcd members stay correct under dense, overlapping faults? Yes. Registers stay
  linearizable and durable, revisions increase, watches miss no event, and fenced locks exclude.
  The watch load avoids the known bugs of etcd 3.4.23, which have their own scenarios: it has no
  compactions, progress requests or watches on future revisions. Short election timeouts fit
  several leader changes into each run.
labels: {class: replication, tier: server}
time: {limit: 8s}
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200, ETCD_SNAPSHOT_COUNT: 50}
load:
  clients: {rate: 15/s, arrivals: poisson, workload: {type: register, recordCount: 3}}
  watches:
    rate: 20/s
    arrivals: poisson
    workload:
      type: watch
      recordCount: 4
      watch: {watchers: 2, pollProportion: 50%, compactProportion: 0%, progress: 0%, fromFuture: 0%}
  locks:
    rate: 16/s
    arrivals: poisson
    workload: {type: lock, recordCount: 1, lock: {contenders: 2, ttl: 1s, holdTime: 300ms}}
client: {route: random, callers: count, timeout: 500ms, deadline: 500ms}
faults:
  - {name: loss, kind: NetworkChaos, action: loss, loss: 10%, every: {mean: 1s}, duration: 500ms, between: [0s, 7s]}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, every: {mean: 2s}, duration: 500ms, between: [0s, 7s]}
  - {name: crash, kind: NodeChaos, action: kill, every: {mean: 3s}, duration: 200ms, between: [0s, 7s]}
  - {name: power, kind: NodeChaos, action: power-loss, mode: random-max-percent, value: 100%, every: {mean: 3s}, duration: 100ms, between: [0s, 7s]}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: revisions}
  - always: {invariant: watch}
  - always: {invariant: lease}
  - always: {invariant: lock}
  - always: {invariant: process.replies}
seeds: 1..200
