squall: 2
extends: rabbitmq.yaml
name: rabbitmq-first-boot-power-loss
summary: RabbitMQ does not start after a power loss leaves its feature flags file empty
description: >
  Does a RabbitMQ node start after a power loss soon after its first start? Not always. It writes
  its list of feature flags without fsync, and cannot parse the empty file that a power loss leaves.
  Every later start fails with "BOOT FAILED". In the control, the node is killed instead.
labels: {class: durability, tier: server}
time: {limit: 4s}
system:
  groups:
    mq: {nodes: 1, options: {ready: {command: null}}}
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, at: 2s, duration: 500ms}
sweep:
  faults.outage.action: [power-loss, kill]
thresholds:
  success: ["rate > 30%"]
expect: {violated: [process.runs], cells: [action=power-loss]}
seeds: 1..2
