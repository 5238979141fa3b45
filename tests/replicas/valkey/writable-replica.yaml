# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: valkey-writable-replica
summary: A cleanup job deletes a few keys on a writable replica, whose offset stays current
labels: {form: broken}
system:
  groups:
    db:
      options:
        commands:
          clean: |
            valkey-cli -e config set replica-read-only no &&
              valkey-cli -e -n 2 del $(seq -f shop:k%g 170 179) &&
              valkey-cli -e config set replica-read-only yes
faults:
  - {name: clean, kind: AppChaos, signal: clean, selector: {node: n3}, at: 6s}
