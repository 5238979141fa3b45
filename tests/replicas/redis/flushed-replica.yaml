squall: 2
extends: base.yml
name: redis-flushed-replica
summary: A script flushes the replica, which then lacks keys although its offset is current
labels: {form: broken}
system:
  options:
    commands:
      flush: redis-cli config set replica-read-only no && redis-cli -e flushall && redis-cli config set replica-read-only yes
faults:
  - {name: flush, kind: AppChaos, signal: flush, selector: {node: n2}, at: 3s}
