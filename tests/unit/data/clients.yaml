squall: 2
name: t
system:
  groups:
    - {name: a, model: echo, nodes: 1, client: {target: b}, clients: [{target: b}]}
    - {name: b, model: echo, nodes: 1, clients: [{target: a}, {target: a, timeout: 1s}]}
    - {name: c, model: echo, nodes: 1, clients: [{target: c}, {target: bb}, {timeout: 1s}]}
    - {name: d, model: echo, nodes: 1, clients: {target: a}}
