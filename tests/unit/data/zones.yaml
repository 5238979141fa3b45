squall: 2
name: t
system:
  model: raft
  nodes: 5
  zones: [{name: a, nodes: 2}, {name: a, nodes: 2}]
