squall: 2
name: t
time: {limit: 60s}
system: {model: raft, nodes: 3, zones: [{name: east, nodes: 2}, {name: west}]}
network:
  links:
    - {between: [zone=eats, zone=west]}
    - {between: [zone=east], latency: 1ms}
    - {between: [rack=1, n1]}
faults:
  - {name: a, kind: NodeChaos, action: kill, selector: {node: n4}, at: 1s, duration: 1s}
  - {name: b, kind: NodeChaos, action: kill, selector: {zone: [east, nort]}, at: 1s, duration: 1s}
  - {name: c, kind: NodeChaos, action: kill, selector: {zone: west, node: n1}, at: 1s, duration: 1s}
  - {name: d, kind: NodeChaos, action: kill, selector: {role: leadr}, at: 1s, duration: 1s}
  - {name: e, kind: NodeChaos, action: kill, selector: {group: main}, at: 1s, duration: 1s}
