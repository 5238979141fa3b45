squall: 2
name: causal-consistency-partition
formerName: islands
summary: A CRDT stays causal across a partition; an async primary does not
description: >
  Which store stays causally consistent across a partition of 10 s? A CRDT store does. An
  asynchronous primary-backup store has a primary on each side. After healing, one side's writes are
  lost while writes that depended on them remain.
labels: {class: merging, tier: pr}
time: {warmup: 2s, limit: 30s}
regions:
  frankfurt: {at: [50.1, 8.7]}
  paris: {at: [48.9, 2.4]}
  tokyo: {at: [35.7, 139.7]}
  osaka: {at: [34.7, 135.5]}
system: {model: crdt, nodes: 4, region: [frankfurt, paris, tokyo, osaka]}
network: {default: {tcpRetries: 5}}
client: {count: 3, timeout: 1s, deadline: 2s}
load:
  frankfurt: {region: frankfurt, rate: 15/s, workload: &half {recordCount: 200, readProportion: 50%, updateProportion: 50%}}
  paris: {region: paris, rate: 15/s, workload: *half}
  tokyo: {region: tokyo, rate: 15/s, workload: *half}
  osaka: {region: osaka, rate: 15/s, workload: *half}
faults:
  - {name: cable, kind: NetworkChaos, action: partition, mode: all, selector: {region: [tokyo, osaka]}, at: 8s, duration: 10s}
sweep:
  system.model: [crdt, primary-backup]
  system.options: [{}, {acks: async, leaseTimeout: 1s, fencing: false}]
  client.route: [nearest, leader]
  checks:
    - [always: causal-islands, always: causal-delivery, always: {consistency: causal}]
    - [always: causal-islands, always: {consistency: causal}]
zip: {store: [system.model, system.options, client.route, checks]}
expect: {violated: [causal], cells: [model=primary-backup]}
seeds: 1..5
captions:
  model=crdt route=nearest: CRDT
  model=primary-backup route=leader: asynchronous primary
