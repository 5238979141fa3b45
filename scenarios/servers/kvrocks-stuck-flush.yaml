squall: 2
extends: kvrocks-find-bugs.yaml
name: kvrocks-stuck-flush
summary: Kvrocks stops serving after one disk error during FLUSHMEMTABLE
description: >
  Does Kvrocks recover from a brief disk error? Not during FLUSHMEMTABLE. Its listener discards the failure to write
  the SST file, so RocksDB neither repeats the flush nor reports an error. The command waits forever, and blocks
  all others. In the control, the write of the MANIFEST fails.
labels: {class: durability, tier: server}
time: {limit: 3s}
system:
  groups:
    primary: {options: {commandTimeout: 1s}}
load:
  writes: {workload: {valueFormat: number, deletes: 0%}}
faultMix: false
accept: [failed-command: flush]
knownDefects: []
faults:
  - {name: flush, kind: AppChaos, signal: flush, selector: {group: primary}, at: 500ms}
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, path: '*.sst', selector: {group: primary}, at: 450ms, duration: 100ms}
checks:
  - always: {invariant: stays-writable}
sweep:
  faults.full.path: ['*.sst', '*MANIFEST*']
expect: {violated: [stays-writable], cells: ['path=*.sst']}
seeds: 1..2
captions:
  'path=*.sst': error in an SST file
  'path=*MANIFEST*': error in the MANIFEST
