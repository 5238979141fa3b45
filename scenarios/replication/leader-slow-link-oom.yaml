squall: 2
name: leader-slow-link-oom
formerName: slow-link-of-the-leader
summary: A Raft leader with a slow link runs out of memory
description: >
  Can a slow link crash a Raft leader? Yes. Clients keep writing, so uncommitted entries fill the
  leader's 32 MiB of memory, and it is killed with SIGKILL. A circuit breaker in the clients
  prevents this. Similar reports: canonical/dqlite issue 276 and cockroachdb/cockroach issue 90314.
labels: {class: replication, tier: pr}
time: {warmup: 2s, limit: 40s, window: 1s}
system:
  model: raft
  nodes: 3
  host: {memory: 32MiB, restart: {delay: 1s}}
  options: {preVote: true, snapshotThreshold: 256, snapshotTrailing: 128}
load:
  writes: {rate: 200/s, workload: {updateProportion: 100%, recordCount: 100, valueSize: 4KiB}}
client: {timeout: 1s}
faults:
  - {name: slow-link, kind: NetworkChaos, action: bandwidth, bandwidth: 1mbit, selector: {role: leader}, at: 5s, duration: forever}
checks:
  - always: {invariant: no-lost-acked-write}
sweep: {client.circuitBreaker.enabled: [false, true]}
expect: {violated: ["crash:SIGKILL"], cells: [enabled=false]}
seeds: 1..10
captions:
  enabled=false: no circuit breaker
  enabled=true: circuit breaker
