squall: 2
name: t
system: {model: raft}
faults:
  - {name: a, kind: NodeChaos, action: delay, at: 1s, duration: 1s}
  - {name: b, kind: NetworkChaos, at: 1s, duration: 1s}
  - {name: c, kind: NetworkChaos, action: loss, at: 1s, duration: 1s}
  - {name: d, kind: NetworkChaos, action: delay, delay: 5ms, percent: 5%, at: 1s, duration: 1s}
  - {name: e, kind: IOChaos, action: fault, target: {node: n1}, at: 1s, duration: 1s}
  - {name: f, kind: TimeChaos, at: 1s, duration: 1s}
  - {name: g, kind: StressChaos, at: 1s, duration: 1s}
  - {name: h, kind: StressChaos, slowdown: 3, at: 1s, duration: 1s}
  - {name: i, kind: DiskChaos, at: 1s, duration: 1s}
  - {name: j, kind: NodeChaos, action: kil, at: 1s, duration: 1s}
  - {name: a, kind: NodeChaos, action: kill, at: 1s, duration: 1s}
