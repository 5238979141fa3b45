squall: 2
extends: base.yml
name: postgres-old-timeline
summary: n3 does not follow the promoted standby, because recovery_target_timeline is current
labels: {form: broken}
time: {limit: 6s}
system:
  nodes: 3
  options:
    stopSignal: SIGINT
    commands: {promote: pg_ctl promote}
    arguments: {n3: [--recovery_target_timeline=current]}
faults:
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {node: n1}, at: 1s, duration: forever}
  - {name: promote, kind: AppChaos, signal: promote, selector: {node: n2}, at: 2s}
