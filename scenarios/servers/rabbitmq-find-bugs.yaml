squall: 2
extends: rabbitmq.yaml
name: rabbitmq-find-bugs
summary: RabbitMQ under the generic fault mix
description: >
  Which bugs does RabbitMQ have? Each seed draws faults from the fault model of the recipe. Nothing
  here aims at a particular bug. A run takes about a CPU minute. To search, run many seeds
  with `--seed 1..1000 --time-budget 1h --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 45s}
system:
  groups:
    mq:
      options:
        probes:
          rabbitmq.feature-flags-crash: rabbit_feature_flags:merge_feature_flags_from_unknown_apps/1
disk: {varyFilesystem: [ext4, xfs, btrfs]}
# These faults restart a node again and again during its start, which takes minutes of CPU time.
faultMix: {skip: [kill-in-recovery, power-loss-in-recovery, kill-in-write, power-loss-in-fsync]}
faults: []
load:
  messages: {rate: 3/s}
knownDefects:
  - signature: 'process.runs exited with status 0: Crash dump is being written to*'
    after: rabbitmq.feature-flags-crash
    library: rabbitmq-server ..3.10
    reason: the boot fails if a peer goes down during the exchange of feature flags
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
