squall: 2
name: thread-limit
time: {warmup: 0s, limit: 100ms}
system: {model: process, nodes: 1, options: {protocol: none, command: [./helper, fork, "200"]}}
checks: [always: process.runs]
seeds: 1
