squall: 2
name: possible-deadlock
# A thread waits for its own lock, which another one might still release.
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./deadlocks, worker]}}
checks: [always: process.runs]
seeds: 1
