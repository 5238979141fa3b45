squall: 2
name: t
system:
  model: raft
  groups: [{name: a, model: echo, nodes: 9000}, {name: b, model: echo, nodes: 9000}]
