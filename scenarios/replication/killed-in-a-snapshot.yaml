squall: 2
name: killed-in-a-snapshot
summary: A follower killed during snapshot transfer stalls without TCP
description: >
  A lagging follower needs a snapshot and is killed again 90 ms after it restarts, during the
  transfer. With datagrams, the leader waits 30 s for the snapshot and sends nothing else. With TCP,
  the broken connection notifies the leader, and the follower catches up within 1 s. The second
  fault waits for an event and targets the same node, so its timing is right in every run.
  libraft 0.22 no longer waits for a follower that does not respond.
labels: {class: replication, tier: pr}
time: {warmup: 1s, limit: 30s}
system: {model: raft, nodes: 3, options: {snapshotThreshold: 20, snapshotTrailing: 4}}
network: {default: {latency: 20ms}}
load:
  writes: {rate: 20/s, workload: {updateProportion: 100%}}
faults:
  - {name: away, kind: NodeChaos, action: kill, selector: {role: follower}, at: 8s, duration: 4s}
  - name: again
    kind: NodeChaos
    action: kill
    selector: {as: away}
    when: {event: recovered, after: 90ms}
    between: [12s, 30s]
    duration: 100ms
checks:
  - always: {invariant: members-caught-up}
  - always: {invariant: no-lost-acked-write}
sweep: {network.default.transport: [datagram, tcp]}
expect: {violated: [members-caught-up], cells: [transport=datagram], library: "libraft 0.15..0.18"}
seeds: 1..20
