# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: postgres-logical-added-column
summary: A migration adds a column only on the publisher, so the apply worker keeps failing
labels: {form: broken}
system:
  groups:
    db:
      options:
        commands:
          migrate: psql -c 'ALTER TABLE kv ADD note text'
faults:
  - {name: migrate, kind: AppChaos, signal: migrate, selector: {node: db-1}, at: 4s}
