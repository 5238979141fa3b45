squall: 2
name: fault-callers
system:
  groups:
    - {name: web, model: echo, nodes: 2, client: {target: store}}
    - {name: store, model: raft, nodes: 3}
load:
  steady: {rate: 100/s, target: web}
  users: {executor: ramping-vus, stages: [{target: 30000, duration: 10s}], target: web}
client: {timeout: 300ms, deadline: 2s}
faults:
  - {name: scale-of-nothing, kind: LoadChaos, at: 1s, duration: 1s}
  - {name: unknown, kind: LoadChaos, factor: 150%, loads: [stedy], at: 1s, duration: 1s}
  - {name: bare, kind: LoadChaos, factor: 1.5, at: 1s, duration: 1s}
  - {name: huge, kind: LoadChaos, factor: 20000%, at: 1s, duration: 1s}
  - {name: crowd, kind: LoadChaos, factor: 10000%, at: 1s, duration: 1s}
  - {name: drawn, kind: LoadChaos, factor: 50%, mode: all, selector: {group: web}, at: 1s, duration: 1s}
  - {name: no-policy, kind: ClientChaos, at: 1s, duration: 1s}
  - {name: no-change, kind: ClientChaos, client: {}, at: 1s, duration: 1s}
  - {name: late, kind: ClientChaos, client: {timeout: 3s}, at: 1s, duration: 1s}
  - {name: elsewhere, kind: ClientChaos, client: {target: store, count: 3}, at: 1s, duration: 1s}
  - {name: slip, kind: ClientChaos, client: {retry: {maxAttemps: 3}}, at: 1s, duration: 1s}
  - {name: preset, kind: ClientChaos, client: {retry: {preset: aws}}, at: 1s, duration: 1s}
  - {name: backoff, kind: ClientChaos, client: {retry: {initialBackoff: 30s, backoff: fixed, maxBackoff: 1s}}, at: 1s, duration: 1s}
  - {name: silent-group, kind: ClientChaos, groups: [store], client: {timeout: 1s}, at: 1s, duration: 1s}
  - {name: more-than-all, kind: StressChaos, action: capacity, factor: 120%, at: 1s, duration: 1s}
  - {name: no-factor, kind: StressChaos, action: capacity, at: 1s, duration: 1s}
  - {name: both, kind: StressChaos, action: capacity, factor: 50%, slowdown: 3x, at: 1s, duration: 1s}
