extends: base/store.yaml
squall: 2
name: message-cut-short
description: >
  Planted: the last entry of a message that is full lacks its last eight bytes. The protocol mends it, a client sees
  nothing; the receiver's own invariant (env->trace->always) does.
labels: {plant: message-cut-short, check: model.always}
system:
  model: primary-backup
  options: {acks: async, shipInterval: 400ms, heartbeatInterval: 400ms, leaseTimeout: 2s}
load:
  steady:
    rate: 300/s
    workload: {recordCount: 20, readProportion: 0%, updateProportion: 100%}
time: {limit: 4s}
checks:
  - always: {invariant: model.always}
expect: {violated: [primary-backup.well-formed]}
seeds: 1..5
