squall: 2
extends: redis-sentinel.yaml
name: redis-torn-log
summary: Redis does not start after a power loss tears the end of its append-only file
description: >
  Does Redis with `appendfsync always` start after a power loss? Not always. If the power fails
  before an fsync ends, the file can have its new size but zeros in place of the last command.
  `aof-load-truncated` covers only a file that ends early. Redis therefore exits with "Bad file
  format reading the append only file" until an operator runs `redis-check-aof --fix`. After a kill
  at the same moment, Redis starts. The zeros are typical of ext4. XFS logs the size after the data.
labels: {class: durability, tier: server}
time: {limit: 3s}
system:
  groups:
    redis: {options: {environment: {APPENDONLY: "yes"}}}
    app: {options: {environment: {WAIT: 2}}}  # so that a failover loses no acknowledged write
load:
  writes: {workload: {valueFormat: number}}
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, when: {fsync: "*.incr.aof", again: true, selector: {node: redis-1}},
     selector: {as: event}, between: [500ms, 2s], duration: 1ms}
sweep:
  faults.outage.action: [power-loss, kill]
thresholds:
  success: ["rate > 5%"]
expect: {violated: [process.runs], cells: [action=power-loss]}
seeds: 4..10
