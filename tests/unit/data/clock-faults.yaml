squall: 2
name: t
system: {model: raft}
faults:
  - {name: a, kind: TimeChaos, clockIds: [CLOCK_MONOTONIC], drift: 50ppm, at: 1s, duration: 1s}
  - {name: b, kind: TimeChaos, clockIds: [CLOCK_TAI], timeOffset: 1s, at: 1s, duration: 1s}
  - {name: c, kind: TimeChaos, action: strobe, timeOffset: 1s, at: 1s, duration: 1s}
  - {name: d, kind: TimeChaos, action: strobe, timeOffset: 1s, period: 0s, at: 1s, duration: 1s}
  - {name: e, kind: TimeChaos, action: stop, timeOffset: 1s, at: 1s, duration: 1s}
  - {name: f, kind: NodeChaos, action: pause, catchUp: slew, at: 1s, duration: 1s}
  - {name: g, kind: NodeChaos, action: suspend, at: 1s}
