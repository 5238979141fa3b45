squall: 2
name: cross-slot
time: {warmup: 0s, limit: 900ms}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./slow_redis.py, CROSSSLOT Keys], connections: 1, ready: {log: ready}}}
load: {ops: {rate: 2/s, workload: {type: bank}}}
checks: [always: process.runs]
seeds: 1
