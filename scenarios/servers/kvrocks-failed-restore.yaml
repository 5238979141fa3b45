squall: 2
extends: kvrocks-find-bugs.yaml
name: kvrocks-failed-restore
summary: A Kvrocks replica crashes if its disk is full during a full synchronization
description: >
  Does a replica survive a full disk? Not during a full synchronization. It can open neither the checkpoint
  nor its old database, and continues without one until a thread gets SIGSEGV. In the control, the disk
  fills up after the synchronization.
labels: {class: durability, tier: server}
time: {limit: 2s}
load:
  writes: {workload: {valueFormat: number, deletes: 0%}}
faultMix: false
accept: []
knownDefects: []
faults:
  - {name: resync, kind: AppChaos, signal: resync, selector: {group: replica}, at: 300ms}
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], selector: {group: replica}, duration: 500ms,
     when: {io: '*sync_checkpoint/CURRENT*', calls: create, after: 0s}}
checks:
  - always: {invariant: process.runs}
sweep:
  faults.full.when.after: [0s, 500ms]
expect: {violated: [process.runs], cells: [after=0s]}
seeds: 1..2
captions:
  after=0s: disk full during the synchronization
  after=500ms: disk full after the synchronization
