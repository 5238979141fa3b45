squall: 2
extends: base.yml
name: redis-cluster-manual-failover
summary: An operator lets a replica and its primary swap their roles
labels: {form: healthy}
system:
  options:
    commands: {failover: redis-cli -e cluster failover}
faults:
  - {name: failover, kind: AppChaos, signal: failover, selector: {node: n5}, at: 2s}
