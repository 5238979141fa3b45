squall: 2
name: t
description: [not, text]
labels: 5
time:
system: {model: raft, zones: {a: 1}}
network: [1, 2]
load: [steady]
client: fast
faults: {name: x}
checks: linearizable
expect: [fail]
seeds: [1, 2]
sweep: system.nodes
thresholds: {latency: {a: b}}
