squall: 2
extends: base.yml
name: postgres-manual-failover
summary: An operator stops the primary and promotes n2, and n3 follows the new timeline
labels: {form: healthy}
time: {limit: 6s}
system:
  nodes: 3
  options:
    stopSignal: SIGINT
    commands: {promote: pg_ctl promote}
faults:
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {node: n1}, at: 1s, duration: forever}
  - {name: promote, kind: AppChaos, signal: promote, selector: {node: n2}, at: 2s}
