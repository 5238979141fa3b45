squall: 2
extends: galera.yaml
name: galera-stale-primary
summary: Galera loses flushed commits when a stale node restores the primary component
description: >
  Does Galera keep its commits when the majority crashes? Not if the third node was partitioned.
  When the nodes meet, Galera ignores the primary component that the restarted ones have saved. It
  restores the third node's older one, without the later commits, and the two others abort with
  "Reversing history". In the control, the partition lasts until they have restored their own.
labels: {class: defect, tier: server}
time: {limit: 12s}
system: {groups: {db: {options: {environment: {VALUE_TYPE: BIGINT}}}, app: {options: {initialCopies: 0}}}}
load:
  app: {rate: 4/s, workload: {valueFormat: number}}
faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: db-3}, at: 100ms, duration: 5s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: [db-1, db-2]}, mode: all, at: 5s, duration: 1s}
sweep:
  partition=faults.isolate.duration: [5s, 9s]
expect: {violated: [no-lost-acked-write, process.runs], cells: [partition=5s], library: mariadbd ..11.8.9}
seeds: 1..1
seedsPerBoot: 1
captions:
  partition=5s: partition ends before the restore
  partition=9s: partition ends after the restore
