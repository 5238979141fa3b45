squall: 2
name: planned-restart
summary: Transferring leadership before a restart avoids failed requests
description: >
  How should a Raft leader be restarted? It restarts every 4 s, as in an upgrade. After a kill or a
  clean shutdown, followers wait for an election timeout, and under 70% of requests succeed. If
  leadership is transferred first, over 99.9% succeed.
labels: {class: replication, tier: pr}
time: {warmup: 2s, limit: 40s}
system: {model: raft-sqlite, nodes: 3}
load:
  steady: {rate: 100/s, workload: {updateProportion: 50%, recordCount: 100}}
client:
  timeout: 500ms
  retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 50ms, maxBackoff: 50ms, jitter: full}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - always: {invariant: members-caught-up}
sweep:
  leader=faults:
    - - {name: killed, kind: NodeChaos, action: kill, selector: {role: leader}, every: 4s, between: [5s, 30s], duration: 2s}
    - - {name: stopped, kind: AppChaos, signal: stop, selector: {role: leader}, every: 4s, between: [5s, 30s], duration: 2s}
    - - {name: hands-over, kind: AppChaos, signal: transfer, selector: {role: leader}, every: 4s, between: [4s, 30s]}
      - {name: stopped, kind: AppChaos, signal: stop, selector: {as: hands-over}, every: 4s, between: [5s, 30s], duration: 2s}
thresholds:
  "success{cell:leader=killed}": ["rate < 70%"]
  "success{cell:leader=stopped}": ["rate < 70%"]
  "success{cell:leader=hands-over}": ["rate > 99.9%"]
seeds: 1..20
captions:
  leader=killed: kill
  leader=stopped: clean shutdown
  leader=hands-over+stopped: transfer, then shutdown
  stopped: shutdown
  hands-over: leadership transfer
