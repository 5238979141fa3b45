squall: 2
name: tcp-backoff-after-partition
formerName: after-the-cut
summary: TCP retransmission backoff delays Raft recovery after a partition
description: >
  How soon does Raft recover after a partition of 20 s? With datagrams it takes under 4 s. With TCP
  it always takes longer, because the retransmission timer has kept doubling during the partition
  (RFC 6298).
labels: {class: replication, tier: pr}
time: {warmup: 5s, limit: 70s}
system: {model: raft, nodes: 3}
load: {web: {rate: 50/s, arrivals: poisson, workload: {scrambled: false}}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: each, at: 10s, duration: 20s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: raft.election-safety}
  - eventually: {predicate: goodput >= 0.9 * baseline, within: 25s}
thresholds:
  "recovery{cell:datagram}": ["max < 4s"]
  "recovery{cell:tcp}": ["min > 4s"]
sweep:
  network.default.transport: [datagram, tcp]
seeds: 1..10
captions:
  transport=datagram: datagrams
  transport=tcp: TCP
