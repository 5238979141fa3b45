squall: 2
name: fleet
description: three machines that fail
system: {model: server, nodes: 3}
availability:
  life: {mean: 99h}
  repair: {mean: 1h}
  services: [{name: any-copy, needed: any}, {name: writes, needed: majority, failover: 10s}]
  estimator: is
seeds: 1..40
