# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: valkey-switchover
summary: An operator hands over to the middle node, and then stops the old primary
labels: {form: healthy}
system:
  groups:
    db:
      options:
        commands:
          switch: valkey-cli -e failover && sleep 1 && valkey-cli -e config rewrite
faults:
  - {name: switch, kind: AppChaos, signal: switch, selector: {node: n1}, at: 3s}
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {node: n1}, at: 5s, duration: forever}
