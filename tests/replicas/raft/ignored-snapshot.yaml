squall: 2
extends: base.yml
name: raft-ignored-snapshot
summary: The follower discards the content of a snapshot, so it lacks the older keys
labels: {form: broken}
system:
  options:
    arguments: {n3: [-bug=ignored-snapshot]}
