squall: 2
name: untested-threshold
# control: faults=[{name: stall, kind: NodeChaos, action: pause, at: 3s, duration: 100ms}]
time: {warmup: 0s, limit: 10s}
system: {model: server, nodes: 1}
load: {users: {rate: 50/s}}
thresholds: {recovery: ["max < 5s"]}
seeds: 1
