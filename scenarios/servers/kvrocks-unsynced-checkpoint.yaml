squall: 2
extends: kvrocks-find-bugs.yaml
name: kvrocks-unsynced-checkpoint
summary: A Kvrocks replica does not start after a power loss that follows a full synchronization
description: >
  Does a replica start after a power loss? Not in the seconds after a full synchronization. It does not sync
  the fetched SST files, and deletes its old database. Every start then fails with "Sst file size mismatch".
  In the control, the replica is killed instead.
labels: {class: durability, tier: server}
time: {limit: 2s}
load:
  writes: {workload: {valueFormat: number, deletes: 0%}}
faultMix: false
accept: []
knownDefects: []
faults:
  - {name: flush, kind: AppChaos, signal: flush, selector: {group: primary}, at: 300ms}
  - {name: resync, kind: AppChaos, signal: resync, selector: {group: replica}, at: 500ms}
  - {name: outage, kind: NodeChaos, action: power-loss, selector: {group: replica}, at: 1500ms, duration: 100ms}
checks:
  - always: {invariant: process.runs}
sweep:
  faults.outage.action: [power-loss, kill]
expect: {violated: [process.runs], cells: [action=power-loss]}
seeds: 1..4
