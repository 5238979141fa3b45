squall: 2
extends: etcd.yaml
name: etcd-replace-member
summary: etcd loses its quorum if a replacement is added before the dead member is removed
description: >
  In which order should an operator replace a dead etcd member? Remove it first, as etcd's FAQ and
  its guide to runtime reconfiguration say. `member add` raises the quorum from 2 of 3 to 3 of 4,
  but only 2 members are alive. The cluster is down until the new machine has started, which takes
  5 s here. A new member can easily fail to start (etcd issue 2676), and the outage is then
  permanent. etcd refuses such an addition with "unhealthy cluster", but this operator has turned
  that check off. The control removes the dead member first, and keeps its quorum.
labels: {class: replication, tier: server}
time: {limit: 12s}
system:
  spares: 1
  options:
    environment:
      ETCD_STRICT_RECONFIG_CHECK: "false"
      ETCD_HEARTBEAT_INTERVAL: 50
      ETCD_ELECTION_TIMEOUT: 250
    arguments: {n4: [--initial-cluster-state=existing]}
    commands:  # etcdctl rejects some of the server's variables, so `env -i` hides them
      add: env -i etcdctl member add $SQUALL_MEMBER --peer-urls=http://$SQUALL_MEMBER:2380 && sleep 5
      remove: env -i etcdctl member remove $(env -i etcdctl member list | grep ", $SQUALL_MEMBER," | cut -d, -f1)
    compare: env -i etcdctl get --prefix "" --consistency=s
load:
  clients: {rate: 10/s}
client: {route: random, callers: count, timeout: 300ms, retry: {maxAttempts: 3}}
accept: [untested-policy]  # like etcd's own client, squall does not repeat a write that may have been applied
faults:
  - {name: failure, kind: NodeChaos, action: kill, selector: {node: n3}, at: 500ms, duration: forever}
  - {name: add, kind: NodeChaos, action: join, command: add, at: 2500ms}
  - {name: remove, kind: NodeChaos, action: leave, selector: {node: n3}, command: remove, at: 2s}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: process.agrees}
  - always: {name: has-quorum, command: env -i etcdctl --command-timeout=2s put probe 1, selector: {node: n1}, at: 4s}
thresholds:
  success: ["rate > 40%"]
sweep:
  removal=faults[2].at: [10s, 2s]
expect:
  violated: [has-quorum]
  cells: [removal=10s]
seeds: 1..5
captions:
  removal=10s: add first
  removal=2s: remove first
  has-quorum: the cluster had no quorum for a write
