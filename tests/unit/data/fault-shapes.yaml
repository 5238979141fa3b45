squall: 2
name: t
time: {limit: 60s}
system: {model: raft, nodes: 3}
faults:
  - {name: a, kind: NetworkChaos, action: partition, shape: halves, target: {node: n1}, at: 1s, duration: 1s}
  - {name: b, kind: NetworkChaos, action: partition, shape: bridge, mode: minority, at: 1s, duration: 1s}
  - {name: c, kind: NetworkChaos, action: partition, shape: majorities-ring, at: 1s, duration: 1s}
  - {name: d, kind: NetworkChaos, action: loss, shape: halves, loss: 1%, at: 1s, duration: 1s}
  - {name: e, kind: NetworkChaos, action: clog, at: 1s, duration: forever}
  - {name: f, kind: NetworkChaos, action: partition, shape: ring, at: 1s, duration: 1s}
