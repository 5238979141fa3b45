squall: 2
extends: litestream-find-bugs.yaml
name: litestream-missed-commits
summary: Litestream misses the commits before a checkpoint that it did not see
description: >
  Does Litestream replicate what the application commits while Litestream restarts? Not always. If the
  application also checkpoints, SQLite restarts the WAL. Litestream still finds its last frame, and
  continues at the start of the new WAL. It skips the rest of the old one, and reports no error. In the
  control, the checkpoint truncates the WAL, so Litestream copies the whole database.
time: {limit: 2s}
system:
  groups:
    db: {options: {environment: {CHECKPOINT_PAGES: "1000"}}}
faultMix: false
faults:
  - {name: restart, kind: AppChaos, signal: stop, selector: {group: db}, at: 1200ms}
  - {name: checkpoint, kind: AppChaos, signal: checkpoint, selector: {group: db}, at: 1390ms}
sweep:
  faults.checkpoint.signal: [checkpoint, truncate]
expect: {violated: [restores], cells: [signal=checkpoint]}
seeds: 1..2
captions:
  signal=checkpoint: checkpoint that restarts the WAL
  signal=truncate: checkpoint that truncates the WAL
  restores: the replica did not restore the database
