squall: 2
extends: base.yml
name: redis-cluster-renamed-command
summary: One replica has renamed the command SET, so it skips the writes of its primary
labels: {form: broken}
system:
  options:
    arguments: {n5: [--rename-command, SET, STORE]}
