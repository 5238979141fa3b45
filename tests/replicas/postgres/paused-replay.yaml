squall: 2
extends: base.yml
name: postgres-paused-replay
summary: A backup script pauses the replay and never resumes it, so the standby receives WAL but does not apply it
labels: {form: broken}
system:
  options:
    commands:
      backup: psql -c 'SELECT pg_wal_replay_pause()'
faults:
  - {name: backup, kind: AppChaos, signal: backup, selector: {node: n2}, at: 2s}
