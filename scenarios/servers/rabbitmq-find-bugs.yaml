squall: 2
extends: rabbitmq.yaml
name: rabbitmq-find-bugs
summary: RabbitMQ under the generic fault mix
description: >
  Which bugs does RabbitMQ have? Each seed draws faults from the fault model of the recipe. Nothing
  here aims at a particular bug. A run takes about a CPU minute. To search, run many seeds
  with `--seed 1..1000 --time-budget 1h`.
labels: {class: replication, tier: server}
time: {limit: 45s}
# These faults restart a node again and again during its start, which takes minutes of CPU time.
faultMix: {skip: [kill-in-recovery, power-loss-in-recovery, kill-in-write, power-loss-in-fsync]}
faults: []
load:
  messages: {rate: 3/s}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
