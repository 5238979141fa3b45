squall: 2
name: file-limit
time: {warmup: 0s, limit: 100ms}
system: {model: process, nodes: 1, options: {protocol: none, command: [./helper, sockets, "5000"]}}
checks: [always: process.runs]
seeds: 1
