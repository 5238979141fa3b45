squall: 2
extends: rabbitmq.yaml
name: rabbitmq-transient-messages
summary: A durable classic queue loses confirmed transient messages
description: >
  Does a publisher confirm mean that a message survives a crash? Not in a classic queue, even a
  durable one, unless the message is persistent. Most client libraries publish transient messages by
  default. In the control, the queue is a quorum queue, which stores every message on a majority.
labels: {class: durability, tier: server}
time: {limit: 8s}
system:
  groups:
    mq: {options: {compare: null}}
    app: {options: {environment: {PERSISTENT: "false"}}}
load:
  messages: {workload: {valueFormat: number}}
faults:
  # mq-1 has the classic queue, or the leader of the quorum queue.
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: mq-1}, at: 4s, duration: 500ms}
sweep:
  system.groups.app.options.environment.QUEUE_TYPE: [classic, quorum]
expect: {violated: [queue], cells: [QUEUE_TYPE=classic]}
seeds: 1..1
seedsPerBoot: 1
