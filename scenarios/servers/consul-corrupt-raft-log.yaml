squall: 2
extends: consul.yaml
name: consul-corrupt-raft-log
summary: A kill and then a power loss corrupt Consul's Raft log
description: >
  Does Consul's Raft log survive a kill that a power loss follows? Not always. BoltDB commits by
  writing and syncing a meta page. After a kill between these two steps, the next start reads the
  unsynced page from the page cache, and reuses the pages that it has freed. A power loss can keep
  these writes and discard the meta page. The old meta page then points to overwritten data, and every
  start panics. In the control, the start script runs `sync` first.
labels: {class: durability, tier: server}
time: {limit: 5s}
system:
  groups:
    consul:
      nodes: 1
      options:
        command: [sh, -c, '$BEFORE_START; exec consul agent -config-file=consul.hcl']
        environment: {BEFORE_START: "true"}
load:
  clients: {workload: {valueFormat: number}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, duration: 10ms, between: [0s, 1s],
     when: {io: '*raft.db', calls: write, count: 4, furtherIo: 3, again: true}}
  - {name: blackout, kind: NodeChaos, action: power-loss, unsynced: partly, duration: 10ms, between: [0s, 1s],
     when: {event: restart, count: 2, furtherIo: 1, again: true}}
sweep:
  system.groups.consul.options.environment.BEFORE_START: ["true", sync]
thresholds:
  success: ["rate > 5%"]
accept: [ignored-cpu]  # the starts compute for longer than the run lasts, but the question is about the disk
expect: {violated: [process.runs], cells: [BEFORE_START=true]}
seeds: 1..5
captions:
  BEFORE_START=true: no sync
  BEFORE_START=sync: sync before the start
