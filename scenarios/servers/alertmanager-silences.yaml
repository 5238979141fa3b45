squall: 2
name: alertmanager-silences
summary: A partitioned Alertmanager misses a silence
description: >
  Does a silence reach every Alertmanager of a cluster? Not during a partition. The nodes share
  silences by gossip, and accept them without a quorum. A partitioned node therefore still sends
  notifications for a silenced alert. In the control, the silence is created before the partition.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 6s}

system:
  model: process
  nodes: 3
  options:
    protocol: none
    requires: {prometheus-alertmanager: prometheus-alertmanager, amtool: prometheus-alertmanager}
    files:
      alertmanager.yml: |
        route: {receiver: operators}
        receivers: [{name: operators}]
    command: [sh, -c, 'exec prometheus-alertmanager --config.file=alertmanager.yml --storage.path=data ${{others "--cluster.peer={name}:9094" " "}}']
    ready: {port: 9093, log: gossip settled}
    commands:
      silence: amtool --alertmanager.url=http://localhost:9093 silence add --author=operator --comment=maintenance alertname=DiskFull
    compare: ids=$(amtool --alertmanager.url=http://localhost:9093 silence query --quiet) && echo "silences [$ids]"
    commandTimeout: 2s

faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 3s, duration: forever}
  - {name: silence, kind: AppChaos, signal: silence, selector: {node: n1}, at: 4s}
sweep:
  faults.silence.at: [4s, 1s]

checks:
  - always: {invariant: process.agrees}
expect: {violated: [process.agrees], cells: [at=4s]}
seeds: 1..3
captions:
  at=4s: silenced in the partition
  at=1s: silenced before it
