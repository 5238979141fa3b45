squall: 2
name: fault-signals
system:
  groups:
    - {name: cache, model: raft, nodes: 2}
    - {name: front, model: echo, nodes: 1}
faults:
  - {name: deaf, kind: AppChaos, signal: flush, at: 1s, selector: {group: front}}
  - {name: everybody, kind: AppChaos, signal: flush, at: 1s}
  - {name: nameless, kind: AppChaos, selector: {group: cache}, at: 1s}
  - {name: share, kind: AppChaos, signal: flush, value: 10%, selector: {group: cache}, at: 1s}
  - {name: end, kind: AppChaos, signal: flush, endValue: 3, selector: {group: cache}, at: 1s}
  - {name: number, kind: AppChaos, signal: flush, mode: fixed, value: 2, selector: {group: cache}, at: 1s}
  - {name: stray, kind: NodeChaos, action: kill, signal: flush, at: 1s, duration: 1s}
