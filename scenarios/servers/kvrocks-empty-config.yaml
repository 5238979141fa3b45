squall: 2
extends: kvrocks-find-bugs.yaml
name: kvrocks-empty-config
summary: CONFIG REWRITE empties the configuration of Kvrocks on a full disk
description: >
  Does CONFIG REWRITE keep the configuration if the disk is full? No. It ignores the failed write, renames
  the empty file over kvrocks.conf, and replies OK. The next start uses the default port and directory,
  and no password. In the control, the disk fills up after the command.
labels: {class: durability, tier: server}
time: {limit: 1500ms}
load:
  writes: {workload: {valueFormat: number, deletes: 0%}}
faultMix: false
accept: []
knownDefects: []
faults:
  - {name: rewrite, kind: AppChaos, signal: rewrite, selector: {group: primary}, at: 500ms}
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], selector: {group: primary}, at: 400ms, duration: 300ms}
checks:
  - always: {name: config-kept, command: grep -q port kvrocks.conf, selector: {group: primary}}
sweep:
  faults.full.at: [400ms, 600ms]
expect: {violated: [config-kept], cells: [at=400ms]}
seeds: 1..2
captions:
  at=400ms: disk full during the rewrite
  at=600ms: disk full after the rewrite
  config-kept: kvrocks.conf lost its settings
