squall: 2
extends: base.yml
name: etcd-healthy
summary: The follower catches up after a crash
labels: {form: healthy}
