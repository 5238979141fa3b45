squall: 2
name: t
time: {limit: 60s}
system: {model: raft}
faults:
  - {name: a, kind: NodeChaos, action: kill, duration: 1s}
  - {name: b, kind: NodeChaos, action: kill, at: 1s}
  - {name: c, kind: NodeChaos, action: restart, at: 1s, duration: 1s}
  - {name: d, kind: NodeChaos, action: kill, at: 70s, duration: 1s}
  - {name: e, kind: NodeChaos, action: kill, at: 1s, every: 5s, duration: 1s}
  - {name: f, kind: NodeChaos, action: kill, at: 1s, between: [1s, 2s], duration: 1s}
  - {name: g, kind: NodeChaos, action: kill, between: [5s, 2s]}
  - {name: h, kind: NodeChaos, action: kill, between: [5s]}
  - {name: i, kind: NodeChaos, action: kill, between: [5s, 6s], duration: 1s}
  - {name: j, kind: NodeChaos, action: kill, every: 0s, duration: 1s}
  - {name: k, kind: NodeChaos, action: kill, every: {mean: 5s, p99: 3s}, duration: 1s}
  - {name: l, kind: NodeChaos, action: kill, every: {distribution: uniform, mean: 5s}, duration: 1s}
  - {name: m, kind: NodeChaos, action: kill, mode: fixed, at: 1s, duration: 1s}
  - {name: n, kind: NodeChaos, action: kill, mode: fixed, value: 20%, at: 1s, duration: 1s}
  - {name: o, kind: NodeChaos, action: kill, mode: one, value: 2, at: 1s, duration: 1s}
  - {name: p, kind: NodeChaos, action: kill, mode: fixed-percent, value: 200, at: 1s, duration: 1s}
