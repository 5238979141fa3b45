squall: 2
name: killed-in-a-snapshot
summary: A follower killed during snapshot transfer stalls without TCP
description: >
  Does a follower catch up if it is killed while it receives a snapshot? With TCP it does, because
  the broken connection notifies the leader. With datagrams, the leader keeps waiting for the
  transfer and sends nothing else, so the follower stays behind. libraft 0.22 does not wait.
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
captions:
  transport=datagram: datagrams
  transport=tcp: TCP
