squall: 2
name: t
time: {limit: 60s}
system: {model: raft}
faults:
  - {name: a, kind: NodeChaos, action: restart, when: {event: leader}, at: 1s}
  - {name: b, kind: NodeChaos, action: restart, when: {count: 2}}
  - {name: c, kind: NodeChaos, action: restart, when: {event: leader, fsync: "log*"}}
  - {name: d, kind: NodeChaos, action: restart, when: {event: leadre}}
  - {name: e, kind: NodeChaos, action: restart, when: {probe: raft.leader-changed}}
  - {name: f, kind: NodeChaos, action: restart, selector: {as: event}, at: 1s}
  - {name: g, kind: NodeChaos, action: restart, selector: {as: g}, at: 1s}
  - {name: h, kind: NodeChaos, action: restart, selector: {as: i}, at: 1s}
  - {name: i, kind: NetworkChaos, action: partition, when: {event: candidate}, between: [5s, 9s]}
