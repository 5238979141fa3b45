# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: valkey-rotated-password
summary: The middle node cannot log in again, so the last one is stale although its link is up
labels: {form: broken}
system:
  groups:
    db:
      options:
        commands:
          rotate: valkey-cli -e acl setuser copier resetpass '>second' && valkey-cli -e client kill user copier
faults:
  - {name: rotate, kind: AppChaos, signal: rotate, selector: {node: n1}, at: 5s}
