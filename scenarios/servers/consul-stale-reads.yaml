squall: 2
extends: consul.yaml
name: consul-stale-reads
summary: A partitioned Consul server serves stale reads in the mode `stale`
description: >
  Are reads in the mode `stale` linearizable? No, as Consul's documentation states. Any server serves
  them from its own copy, also while it is partitioned and the other servers accept writes. Reads in
  the mode `consistent` need a quorum, so they time out on that server and stay linearizable.
labels: {class: consistency, tier: server}
time: {limit: 4s}
load:
  clients: {rate: 15/s, workload: {type: register, recordCount: 1, valueFormat: number}}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: follower}, at: 500ms, duration: 3s}
sweep:
  system.groups.app.options.environment.READS: [stale, consistent]
expect: {violated: [linearizable], cells: [READS=stale]}
seeds: 1..5
