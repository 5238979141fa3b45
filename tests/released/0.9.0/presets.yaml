squall: 1
name: presets
time: {warmup: 0s, limit: 3s}
system: {model: sqlite-single, nodes: 1, options: {synchronous: "off"}}
load: {users: {rate: 30/s, workload: {recordCount: 20}}}
client: {timeout: 100ms, deadline: 1s}
faults: [{name: power, kind: NodeChaos, action: power-loss, mode: all, at: 2s, duration: 300ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1..2
sweep:
  client.retry.preset: [grpc, aws-standard]
