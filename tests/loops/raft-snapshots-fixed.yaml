# TrailingLogs covers all entries that arrive during a restore.
squall: 2
extends: raft-snapshots.yaml
name: raft-snapshots-fixed
system:
  options:
    command: [raft-store, '-address=${{address}}', '-members=${{nodes "{address}"}}', -restore-time=3s, -trailing-logs=100]
