squall: 2
extends: beanstalkd-find-bugs.yaml
name: beanstalkd-compaction
summary: beanstalkd loses an old job if it is killed during compaction
description: >
  Can a kill destroy a job that beanstalkd synced long ago? Yes. When compaction moves the last job
  out of a binlog file, it unlinks that file before it writes the job's new record. In the control,
  each kill comes after an fsync has started, when all writes are complete.
labels: {class: durability, tier: server}
faultMix: false
disk: null
faults:
  - {name: crash, kind: NodeChaos, action: kill, when: {io: binlog.*, calls: remove, ignoreFor: 500ms, again: true},
     between: [0s, 8s], duration: 1ms}
sweep:
  faults.crash.when.calls: [remove, fsync]
expect: {violated: [queue], cells: [calls=remove]}
seeds: 1..3
captions:
  calls=remove: kill after the unlink
  calls=fsync: kill at an fsync
