squall: 2
extends: base.yml
name: postgres-recycled-wal
summary: The standby never catches up, because the default wal_keep_size has not kept its WAL
labels: {form: broken}
system:
  options:
    arguments: {n1: [--wal_keep_size=0]}
