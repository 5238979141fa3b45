squall: 2
extends: beanstalkd-find-bugs.yaml
name: beanstalkd-torn-job
summary: beanstalkd delivers a job of zeros after a kill between two writes
description: >
  Does beanstalkd discard a record that a kill left incomplete? No. It writes a job's header and its
  body separately into a file of zeros, and records have no checksum. After a kill between the two
  writes, a worker receives a body of zeros. In the control, each kill comes after an fsync has started.
labels: {class: durability, tier: server}
time: {limit: 2s}
load:
  jobs: {workload: {updateProportion: 100%}}
faultMix: false
disk: null
faults:
  - {name: crash, kind: NodeChaos, action: kill, when: {io: binlog.*, calls: write, count: 3, ignoreFor: 110ms, again: true},
     between: [0s, 1500ms], duration: 1ms}
sweep:
  faults.crash.when.calls: [write, fsync]
expect: {violated: [queue], cells: [calls=write]}
seeds: 1..2
captions:
  calls=write: kill between two writes
  calls=fsync: kill at an fsync
