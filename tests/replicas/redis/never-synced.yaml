squall: 2
extends: base.yml
name: redis-never-synced
summary: The replica has a wrong password from the start, so it is empty even without faults
labels: {form: broken}
system:
  options:
    arguments: {n2: [--masterauth, wrong]}
faults: []
