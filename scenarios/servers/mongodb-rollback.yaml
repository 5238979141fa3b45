squall: 2
extends: mongodb.yaml
name: mongodb-rollback
summary: MongoDB rolls back writes that were acknowledged with w=1
description: >
  What does the write concern w=1 risk? A partitioned primary acknowledges writes until it steps
  down. The other members elect a new primary, and the old one rolls those writes back when it
  returns. With w=majority, it acknowledges none of them.
labels: {class: replication, tier: server}
load:
  writes: {workload: {valueFormat: number}}
checks:
  - always: {invariant: no-lost-acked-write}
  - sometimes: {probe: mongodb.rollback}
sweep:
  w=system.groups.app.options.environment.WRITE_CONCERN: ["1", majority]
expect: {violated: [no-lost-acked-write], cells: [w=1]}
seeds: 1..3
