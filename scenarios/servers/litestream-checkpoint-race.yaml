squall: 2
extends: litestream-find-bugs.yaml
name: litestream-checkpoint-race
summary: Litestream's own checkpoint drops commits that it has not copied
description: >
  Does Litestream copy every commit before it checkpoints the WAL? Not in 0.5.10. It reads the WAL, syncs
  its own file, and checkpoints without a write lock. A commit during that sync never reaches the replica.
  A slow fsync widens the window. In the control, the WAL stays below the size that starts a checkpoint.
time: {limit: 2s}
faultMix: false
faults:
  - {name: slow, kind: IOChaos, action: latency, methods: [fsync], path: "*.ltx.tmp", delay: 50ms, at: 0s, duration: 2s}
sweep:
  pages=system.groups.db.options.environment.CHECKPOINT_PAGES: ["50", "10000"]
expect: {violated: [restores], cells: [pages=50]}
seeds: 1..3
captions:
  pages=50: checkpoints by Litestream
  pages=10000: no checkpoint
  restores: the replica did not restore the database
