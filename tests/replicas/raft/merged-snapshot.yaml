squall: 2
extends: base.yml
name: raft-merged-snapshot
summary: The follower prefers its own values to those of a snapshot, so it has all keys but some stale values
labels: {form: broken}
system:
  options:
    arguments: {n3: [-bug=merged-snapshot]}
