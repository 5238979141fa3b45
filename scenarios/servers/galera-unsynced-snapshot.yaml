squall: 2
extends: galera.yaml
name: galera-unsynced-snapshot
summary: A Galera node cannot start if it loses power soon after an rsync state transfer
description: >
  Is a Galera node durable once it has joined? Not at once. wsrep_sst_rsync does not sync the files
  that the node receives, but the node records that its state is complete. If a power loss precedes
  Linux's writeback, InnoDB finds damaged files, and every later start fails. In the control, the
  node runs `sync` after it has joined.
labels: {class: durability, tier: server}
time: {limit: 6s}
system:
  groups:
    db:
      options:
        environment: {VALUE_TYPE: BIGINT, wsrep_sst_donor: db-1}  # a donor runs `sync`, so db-2 must not become one
    app: {options: {initialCopies: 0}}
load:
  app: {workload: {valueFormat: number}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, unsynced: lost, selector: {node: db-2}, at: 200ms, duration: 200ms}
sweep:
  after-join=system.groups.db.options.ready.command: ["true", sync]
expect: {violated: [process.runs], cells: [after-join=true]}
seeds: 1..3
seedsPerBoot: 1
captions:
  after-join=true: no sync
  after-join=sync: sync after joining
