squall: 2
name: pod-limit
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 1
  spares: 0
  options: {pod: main, protocol: none, controller: {kind: Deployment}, command: [sleep, "999"], preStop: {hook.sleep: 1s}}
faults: [{name: delete, kind: NodeChaos, action: delete, at: 1s}]
checks: [always: {name: alive, command: "true"}]
seeds: 1
