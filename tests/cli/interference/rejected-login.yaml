squall: 2
name: rejected-login
time: {warmup: 0s, limit: 900ms}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./slow_redis.py, NOAUTH Authentication required.], connections: 1, ready: {log: ready}}}
load: {ops: {rate: 2/s, workload: {type: bank}}}
checks: [always: process.runs]
seeds: 1
