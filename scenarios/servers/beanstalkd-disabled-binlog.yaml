squall: 2
extends: beanstalkd-find-bugs.yaml
name: beanstalkd-disabled-binlog
summary: beanstalkd acknowledges jobs without logging them after one failed write
description: >
  What happens after one write to the binlog fails? beanstalkd turns the binlog off, and continues
  to acknowledge jobs (beanstalkd issue 536). The next restart loses all of them. In the control,
  the error hits an fsync, and the binlog stays on.
labels: {class: durability, tier: server}
time: {limit: 2s, cpuLimit: 4s}  # a rerun without the restart meets beanstalkd-endless-loop
load:
  jobs: {workload: {updateProportion: 100%}}
faultMix: false
disk: null
faults:
  - {name: error, kind: IOChaos, action: fault, methods: [write], at: 100ms, duration: 20ms}
  - {name: restart, kind: NodeChaos, action: kill, at: 1510ms, duration: 1ms}
sweep:
  method=faults.error.methods: [[write], [fsync]]
expect: {violated: [queue], cells: ["method=[write]"]}
seeds: 1
captions:
  'method=[write]': failed write
  'method=[fsync]': failed fsync
