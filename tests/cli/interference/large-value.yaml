squall: 2
name: large-value
time: {warmup: 0s, limit: 500ms}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./slow_redis.py], connections: 1, ready: {log: ready}}}
load: {ops: {rate: 4/s, workload: {updateProportion: 100%, valueSize: 300KB}}}
checks: [always: process.runs]
seeds: 1
