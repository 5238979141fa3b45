squall: 2
name: t
system:
  model: raft
  nodes: 16385
  groups: [{name: a, model: echo, nodes: 9000}, {name: b, model: echo, nodes: 9000}]
