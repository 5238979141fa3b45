squall: 2
name: t
system:
  groups: [{name: a, nodes: 40}, {name: b, nodes: 40}, {name: c, nodes: 40}]
