squall: 2
name: no-cpu-cost
time: {warmup: 0s, limit: 6s}
system: {model: process, nodes: 1, options: {protocol: client, command: [./helper, client, 0]}, host: {cpu: {perOperation: 1ms}}}
load: {ops: {rate: 10/s}}
client: {timeout: 500ms}
faults: [{name: stall, kind: NodeChaos, action: pause, selector: {node: n1}, at: 1s, duration: 1s}]
metastability: {within: 3s, for: 1s}
seeds: 1
