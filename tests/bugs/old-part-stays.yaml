squall: 2
name: old-part-stays
description: >
  Planted: what a key read as before stays in the sum of its group.
labels: {plant: old-part-stays, check: model.always, place: 'system.groups[0]'}
time: {warmup: 1s, limit: 20s}
system:
  groups:
    - name: store
      model: living
      nodes: 3
      options: {consumer: boards, groupBy: 10, interval: 200ms, remindAfter: 200ms}
      client: {target: boards, timeout: 200ms, deadline: none, retry: {preset: none}}
    - {name: boards, model: memcache, nodes: 3}
load:
  steady: {target: store, rate: 50/s, workload: {recordCount: 50, readProportion: 20%, updateProportion: 80%, scrambled: false}, arrivals: poisson}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {node: boards-1}, at: 5s, duration: 5s}
checks:
  - always: {invariant: living.result-is-sum}
expect: {violated: [living.result-is-sum]}
seeds: 1..5
network: {default: {transport: datagram}}
disk: {default: {directory: strict}}
client: {callers: 1, lateAnswers: accept}
presets: 1
