# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: postgres-logical-inserts-only
summary: The publication omits updates, so a declared replica is stale even without faults
labels: {form: broken}
system:
  groups:
    db:
      options:
        environment: {PUBLICATION: FOR TABLE kv WITH (publish = 'insert')}
        replicas: {hold: all}
