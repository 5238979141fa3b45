squall: 2
extends: galera.yaml
name: galera-crash
summary: Galera loses commits when all nodes crash, unless each commit is flushed
description: >
  Is innodb_flush_log_at_trx_commit=0 safe with Galera? Only while one node survives. InnoDB then
  writes its log once per second, so a crash of all nodes loses the latest commits. Jepsen reported
  this in 2026. With the default of 1, each node flushes its log at every commit.
labels: {class: durability, tier: server}
time: {limit: 10s}
system: {groups: {db: {options: {environment: {VALUE_TYPE: BIGINT}}}, app: {options: {initialCopies: 0}}}}
load:
  app: {workload: {valueFormat: number}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: all, at: 1500ms, duration: 200ms}
sweep:
  flush=system.groups.db.options.environment.innodb_flush_log_at_trx_commit: [0, 1]
expect: {violated: [no-lost-acked-write], cells: [flush=0]}
seeds: 1..3
seedsPerBoot: 1
captions:
  flush=0: flush every second
  flush=1: flush at each commit
