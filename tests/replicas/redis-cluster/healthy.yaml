squall: 2
extends: base.yml
name: redis-cluster-healthy
summary: Each replica holds only the keys of its shard, and copies them again after a crash
labels: {form: healthy}
