squall: 2
extends: base.yml
name: postgres-healthy
summary: The standby catches up after a crash, because wal_keep_size has kept its WAL
labels: {form: healthy}
