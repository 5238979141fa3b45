squall: 2
name: tcp-backoff-after-partition
formerName: after-the-cut
summary: TCP retransmission backoff delays Raft recovery after a partition
description: >
  All links between 3 Raft nodes are partitioned for 20 s. With datagrams, the store recovers as
  soon as a leader is elected. With TCP, the retransmission timer has doubled throughout the
  partition (RFC 6298). The next message can be delayed by as long as the partition lasted.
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
