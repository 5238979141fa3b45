squall: 2
extends: beanstalkd-find-bugs.yaml
name: beanstalkd-unsynced-rotation
summary: beanstalkd closes a binlog file without syncing its last record
description: >
  Does `-f0` sync every record before its response? No. Compaction runs between a record's write
  and the fsync. If it fills the current file, beanstalkd closes that file and syncs only the next
  one. A power loss then destroys an acknowledged job, or revives a deleted one. In the control,
  unsynced data survives. ext4 and XFS hide the bug in these small files, because beanstalkd truncates
  the file when it closes it, and the next file's fsync saves that with the last block.
labels: {class: durability, tier: server}
time: {limit: 6s}
disk: {varyFilesystem: null, default: {filesystem: btrfs}}
faultMix: false
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, unsynced: lost, between: [1s, 5500ms], duration: 1ms,
     when: {io: binlog.*, calls: truncate, after: 15ms, again: true}}
sweep:
  faults.outage.unsynced: [lost, kept]
expect: {violated: [queue], cells: [unsynced=lost]}
seeds: 1..3
