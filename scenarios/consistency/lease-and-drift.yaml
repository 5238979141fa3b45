squall: 2
name: lease-and-drift
summary: Clock drift extends a primary's lease and causes stale reads
description: >
  Is a primary's lease safe if its clock is slow? No. A partitioned primary stops serving after 5 s,
  when a backup takes over. With a clock that is 10% slow, it serves for too long, and returns
  values that its successor has overwritten.
labels: {class: consistency, tier: pr}
time: {warmup: 1s, limit: 12s, window: 100ms}
system:
  model: primary-backup
  nodes: 3
  options: {acks: one, leaseTimeout: 5s, leaseStep: 1ms}
load:
  before: {operations: 1, startTime: 2s, workload: {recordCount: 1, updateProportion: 100%}}
  after: {operations: 1, startTime: 10200ms, workload: {recordCount: 1, updateProportion: 100%}}
  readers: {rate: 100/s, workload: {recordCount: 1, readProportion: 100%}}
client: {count: 20, route: round-robin, timeout: 300ms, retry: {maxAttempts: 5}}
faults:
  - {name: cut-off, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 5s, duration: 7s}
  - {name: slow-clock, kind: TimeChaos, selector: {role: leader}, drift: -100000ppm, at: 1s, duration: 11s}
checks:
  - always: {consistency: linearizable}
sweep:
  faults[1].drift: [0ppm, -100000ppm]
captions:
  drift=0ppm: exact clock
  drift=-100000ppm: clock 10% slow
expect: {violated: [linearizable], cells: [drift=-100000ppm]}
seeds: 1..20
