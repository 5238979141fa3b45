squall: 2
extends: base.yml
name: redis-slow-replica
summary: The replica is still loading its snapshot at the end, and then catches up
labels: {form: healthy}
system:
  options:
    arguments: {n2: [--key-load-delay, 400000, --loading-process-events-interval-bytes, 1024]}
    commands: {discard: rm dump.rdb}  # forces a full synchronization
faults:
  - {name: discard, kind: AppChaos, signal: discard, selector: {node: n2}, at: 1500ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 2s, duration: 1s}
