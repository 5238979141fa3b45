squall: 2
extends: kvrocks-find-bugs.yaml
name: kvrocks-mixed-checkpoints
summary: A Kvrocks replica loses data when it resumes a full synchronization
description: >
  Does a replica have all data after an interrupted full synchronization? Not always. It skips the files whose
  names it has. If the primary has replaced its checkpoint in the meantime, the replica opens the old MANIFEST
  with the new log. It then lacks the flushed writes, and reports no lag. After a short outage, the checkpoint is the same.
labels: {class: replication, tier: server}
time: {limit: 43s}
disk: {varyFilesystem: [ext4]}
load: {writes: {rate: 2/s, workload: {valueFormat: number, deletes: 0%}}}
faultMix: false
accept: []
knownDefects: []
faults:
  - {name: slow, kind: NetworkChaos, action: bandwidth, bandwidth: 50KB/s, selector: {group: primary}, between: [0s, 2s]}
  - {name: resync, kind: AppChaos, signal: resync, selector: {group: replica}, at: 800ms}
  - {name: reset, kind: NetworkChaos, action: reset, selector: {group: replica}, when: {io: '*sync_checkpoint/MANIFEST*', calls: rename}}
  - {name: outage, kind: NetworkChaos, action: partition, selector: {group: replica}, at: 2s, duration: 40s}
  - {name: flush, kind: AppChaos, signal: flush, selector: {group: primary}, every: 10s, between: [0s, 31s]}
sweep:
  faults.outage.duration: [40s, 20s]
expect: {violated: [replica-converges], cells: [duration=40s]}
seeds: 1..2
captions:
  duration=40s: outage of 40 s
  duration=20s: outage of 20 s
  replica-converges: the replica lacked data of the primary
