squall: 2
extends: etcd.yaml
name: etcd-serializable-reads
summary: A partitioned etcd member serves stale serializable reads
description: >
  Are serializable reads safe? No, as etcd's documentation states. A member serves them from its own
  copy, also while it is partitioned and the other members accept writes. The default reads need a
  quorum, so they time out on that member and stay linearizable.
labels: {class: consistency, tier: server, recommended: "yes"}
time: {limit: 4s}
client: {route: random, callers: count}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: follower}, at: 1s, duration: 2s}
sweep:
  system.options.reads: [any, primary]
expect: {violated: [linearizable], cells: [reads=any]}
seeds: 1..2
captions:
  reads=any: serializable reads
  reads=primary: default reads
