# The values and deletes that a client gets, the key that it spares after a fault, and the reads of each member at the end.
squall: 2
name: replicas
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: network, model: process, nodes: 2, options: {protocol: none, command: [./program, network]}}
    - {name: client, model: process, nodes: 1, options: {protocol: client, command: [./program, client], readsReplicasOf: network}}
load:
  writes: {target: client, rate: 100/s, workload: {recordCount: 10, updateProportion: 90%, valueFormat: text, deletes: 30%}}
faults: [{name: stall, kind: NodeChaos, action: pause, selector: {node: network-2}, at: 100ms, duration: 50ms}]
seeds: 1
