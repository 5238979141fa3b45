squall: 2
extends: base.yml
name: raft-slow-follower
summary: The follower applies entries slowly, so it catches up only after the load has ended
labels: {form: healthy}
system:
  options:
    arguments: {n3: [-apply-time=200ms]}
faults: []
