squall: 2
extends: mysql.yaml
name: mysql-unsynced-log
summary: MySQL loses commits in a power loss with innodb_flush_log_at_trx_commit=2
description: >
  Is innodb_flush_log_at_trx_commit=2 safe? Only while the host has power. InnoDB then writes its
  log at each commit, but syncs it once per second. A power loss takes the latest commits.
labels: {class: durability, tier: server}
system: {groups: {db: {options: {arguments: {db-1: [--innodb-flush-log-at-trx-commit=2]}}}}}
load: {app: {duration: 1500ms, workload: {valueFormat: number}}}  # no later write hides the loss
expect: {violated: [no-lost-acked-write]}
