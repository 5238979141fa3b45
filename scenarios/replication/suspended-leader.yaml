squall: 2
name: suspended-leader
summary: Lease reads are stale after the leader's VM is suspended
description: >
  Are lease reads safe when the leader stops for 5 s? A paused process sees from its clock that its
  lease has expired. A suspended virtual machine does not, because its clock stopped too, and it
  serves stale reads. Reads through the log are correct in both cases.
labels: {class: replication, tier: pr}
time: {warmup: 1s, limit: 15s, window: 100ms}
system: {model: raft, nodes: 3}
load:
  web: {rate: 300/s, workload: {recordCount: 10, requestDistribution: uniform, readProportion: 70%, updateProportion: 30%}}
client:
  count: 20
  route: round-robin
  deadline: 2s
  timeout: 300ms
  retry: {maxAttempts: 6, backoff: exponential, initialBackoff: 20ms, maxBackoff: 200ms, jitter: full}
faults:
  - {name: away, kind: NodeChaos, action: suspend, selector: {role: leader}, at: 5s, duration: 5s}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: raft.election-safety}
  - sometimes: {probe: raft.leader-changed}
sweep:
  faults[0].action: [pause, suspend]
  system.options.reads: [log, lease]
expect: {violated: [linearizable], cells: [action=suspend reads=lease]}
seeds: 1..10
captions:
  action=pause: paused process
  action=suspend: suspended VM
  reads=log: log reads
  reads=lease: lease reads
