squall: 2
extends: beanstalkd-find-bugs.yaml
name: beanstalkd-endless-loop
summary: beanstalkd spins forever after the write of a new job fails
description: >
  Does beanstalkd keep serving after it fails to log a new job? No. It buries the job, but leaves it
  in the heap of ready jobs. A `reserve` that reaches this job loops forever, and prints "job not
  ready" (the symptom of beanstalkd issue 659). In the control, the error hits an fsync.
labels: {class: durability, tier: server}
time: {limit: 1s}
system:
  groups:
    db: {options: {forbiddenLog: {no-endless-loop: job not ready}, probes: {beanstalkd.loops: job not ready}}}
load:
  jobs: {workload: {recordCount: 1}}
faultMix: false
disk: null
faults:
  - {name: error, kind: IOChaos, action: fault, methods: [write], at: 0s, duration: 200ms}
  - {name: rescue, kind: NodeChaos, action: kill, when: {probe: beanstalkd.loops, count: 100}, duration: 200ms}
checks:
  - always: {invariant: process.runs}
sweep:
  method=faults.error.methods: [[write], [fsync]]
expect: {violated: [no-endless-loop], cells: ["method=[write]"], library: beanstalkd 1.13..}
seeds: 1
captions:
  'method=[write]': failed write
  'method=[fsync]': failed fsync
  no-endless-loop: the server entered an endless loop
