squall: 2
name: fault-rolling
system: {model: raft, nodes: 5}
load:
  users: {executor: ramping-vus, stages: [{target: 5/s, duration: 10s}, {target: 2.5, duration: 1s}]}
  more: {executor: ramping-vus, vus: 3, stages: [{target: 5, duration: 10s}]}
  none: {executor: ramping-vus}
faults:
  - {name: no-interval, kind: NodeChaos, action: restart, mode: rolling, at: 1s}
  - {name: no-mode, kind: NodeChaos, action: restart, interval: 5s, batch: 2, at: 1s}
  - {name: no-batch, kind: NodeChaos, action: restart, mode: rolling, interval: 5s, batch: 0, at: 1s}
  - {name: part, kind: NodeChaos, action: restart, mode: rolling, interval: 5s, batch: 2.5%, at: 1s}
  - {name: for-ever, kind: NodeChaos, action: kill, mode: rolling, interval: 5s, duration: forever, at: 1s}
  - {name: span, kind: NodeChaos, action: kill, mode: rolling, interval: 5s, between: [1s, 9s]}
  - {name: slow, kind: StressChaos, slowdown: 3x, mode: rolling, interval: 5s, at: 1s, duration: 1s}
  - {name: instant, kind: NodeChaos, action: restart, mode: rolling, interval: 5s, duration: 1s, at: 1s}
