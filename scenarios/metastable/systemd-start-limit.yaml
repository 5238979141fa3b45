squall: 2
name: systemd-start-limit
formerName: start-limit
summary: systemd's start limit turns a 10 s storage delay into a lasting outage
description: >
  Does a service recover if its storage is 10 s late after a power loss? Not with systemd's
  default limit of 5 starts, which are used up before the storage returns. Longer delays between the
  starts do not help. Without a start limit, it recovers.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 70s, window: 500ms}
system:
  model: raft
  nodes: 3
  host: {restart: {delay: 100ms, maxDelay: 100ms, limit: 5, interval: 10s}}
load:
  steady: {rate: 100/s, workload: {recordCount: 200, readProportion: 20%, updateProportion: 80%}}
client: {deadline: 5s, timeout: 1s, retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 50ms, maxBackoff: 1s, jitter: full}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, mode: all, at: 15s, duration: 5s}
  - {name: storage, kind: IOChaos, action: fault, errno: EIO, mode: all, methods: [open, read, write, fsync], at: 15s, duration: 15s}
metastability: {probe: restart, within: 20s}
checks:
  - always: {invariant: no-lost-acked-write}
  - sometimes: {probe: process.given-up}
  - sometimes: {probe: process.restarted}
expect: {verdicts: {metastable: [limit=5], stable: all}}
seeds: 1..3
sweep:
  system.host.restart.limit: [5, unlimited]
  system.host.restart.maxDelay: [100ms, 30s]
captions:
  limit=5: limit of 5 starts
  limit=unlimited: no start limit
  maxDelay=100ms: fixed delay
  maxDelay=30s: doubling delay
  power: power loss
  storage: power loss
