# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: postgres-logical-row-filter
summary: A row filter deliberately keeps some keys from the subscriber, which has all the others
labels: {form: healthy}
system:
  groups:
    db:
      options:
        environment: {PUBLICATION: FOR TABLE kv WHERE (key >= 10)}
