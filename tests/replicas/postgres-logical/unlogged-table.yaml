# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: postgres-logical-unlogged-table
summary: A crash empties the subscriber's unlogged table, and it then skips updates of the lost rows
labels: {form: broken}
system:
  groups:
    db:
      options:
        commands:
          tune: psql -c 'ALTER TABLE kv SET UNLOGGED'
faults:
  - {name: tune, kind: AppChaos, signal: tune, selector: {node: db-2}, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: db-2}, at: 3s, duration: 1s}
