squall: 2
extends: galera.yaml
name: galera-reused-view
summary: A Galera node exits when it reuses the id of a view from before its restart
description: >
  Does Galera recover from a second crash during its recovery? Not always. The node with the lowest
  UUID names each view, and saves only primary ones. After a restart it can repeat the number of a
  non-primary view that a peer still reports. It then drops its own messages as stale, and exits with
  "failed to form singleton view". In the control, the second crash hits the peer.
labels: {class: defect, tier: server}
time: {limit: 37s}
system:
  groups:
    db:
      options:
        environment: {VALUE_TYPE: BIGINT, wsrep_provider_options: gcache.size=4M;evs.suspect_timeout=PT10S;evs.install_timeout=PT3S}
        forbiddenLog: {galera.no-singleton-view: failed to form singleton view}
    app: {options: {initialCopies: 0}}
load:
  app: {rate: 1/s, workload: {valueFormat: number}}
faults:
  # Nodes that rejoin after a shutdown get new UUIDs, so db-1 has the lowest.
  - {name: rejoin, kind: NodeChaos, action: restart, gracePeriod: 3s, selector: {node: [db-2, db-3]}, mode: all, at: 100ms}
  - {name: crash-1, kind: NodeChaos, action: kill, selector: {node: db-1}, at: 6s, duration: 100ms}
  - {name: crash-2, kind: NodeChaos, action: kill, selector: {node: db-2}, at: 6s, duration: 1500ms}
  - {name: crash-3, kind: NodeChaos, action: kill, selector: {node: db-3}, at: 6s, duration: 7500ms}
  - {name: again, kind: NodeChaos, action: kill, selector: {node: db-1}, at: 10s, duration: 100ms}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: db-1}, at: 15s, duration: 3s}
sweep:
  again=faults.again.selector.node: [db-1, db-2]
thresholds:
  success: ["rate > 5%"]
expect: {violated: [galera.no-singleton-view, process.runs], cells: [again=db-1], library: mariadbd ..11.8.9}
seeds: 1..1
seedsPerBoot: 1
captions:
  again=db-1: second crash of the same node
  again=db-2: second crash of its peer
  galera.no-singleton-view: a restarted node failed to form its view
