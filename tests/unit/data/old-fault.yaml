squall: 2
name: old-fault
system:
  groups:
    - {name: store, model: raft, nodes: 3}
    - {name: front, model: echo, nodes: 1}
faults:
  - {name: both, kind: NetworkChaos, action: partition, selector: {group: front}, target: {node: store-9}, at: 1s, duration: 1s}
