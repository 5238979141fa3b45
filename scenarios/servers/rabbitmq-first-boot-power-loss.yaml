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
    mq: {nodes: 1, options: {ready: {command: null}, compare: null}}
load:
  messages: {workload: {valueFormat: number}}
sweep:
  fault=faults:
    - [{name: blackout, kind: NodeChaos, action: power-loss, unsynced: lost, at: 2s, duration: 500ms}]
    - [{name: crash, kind: NodeChaos, action: kill, at: 2s, duration: 500ms}]
thresholds:
  success: ["rate > 30%"]
accept: [ignored-cpu]  # a start computes for about as long as the run lasts, but the question is about the disk
expect: {violated: [process.runs], cells: [fault=blackout]}
seeds: 1..1
seedsPerBoot: 1
