# The simulated half of etcd.py, which sets the duration and the rate.
squall: 2
extends: ../../scenarios/servers/etcd.yaml
name: etcd-benchmark
client: {route: random, callers: count}
load:
  clients:
    rate: 100/s
    workload: {type: register, readProportion: 0%, updateProportion: 100%}
faults: []
checks:
  - always: {invariant: process.replies}
thresholds:
  success: ["rate > 99%"]
