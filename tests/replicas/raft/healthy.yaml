squall: 2
extends: base.yml
name: raft-healthy
summary: The follower catches up from a snapshot after a crash
labels: {form: healthy}
