squall: 2
extends: base.yml
name: raft-stops-applying
summary: The follower applies no entry after a snapshot, although it still acknowledges them
labels: {form: broken}
system:
  options:
    arguments: {n3: [-bug=stops-applying]}
