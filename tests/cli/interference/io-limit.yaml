squall: 2
name: io-limit
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./helper, unread, "1500"]}}
checks: [always: process.runs]
seeds: 1
