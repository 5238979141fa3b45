# The values and deletes that a client gets, and the reads of each member at the end.
squall: 2
name: replicas
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: network, model: process, nodes: 2, options: {protocol: none, command: [./program, network]}}
    - {name: client, model: process, nodes: 1, options: {protocol: client, command: [./program, client], readsReplicasOf: network}}
load:
  writes: {target: client, rate: 20/s, workload: {recordCount: 5, valueFormat: text, deletes: 30%}}
seeds: 1
