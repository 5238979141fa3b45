squall: 2
name: long-lock-wait
# The main thread never releases a lock.
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./deadlocks, held]}}
checks: [always: process.runs]
seeds: 1
