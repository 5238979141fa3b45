# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: valkey-late-full-sync
summary: A restarted replica stays empty for 40 s, because its source waits for more replicas
labels: {form: healthy}
system:
  groups:
    db:
      options:
        commands:
          batch: valkey-cli -e config set repl-diskless-sync-delay 40
faults:
  - {name: batch, kind: AppChaos, signal: batch, selector: {node: n2}, at: 3s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, at: 4s, duration: 1s}
