squall: 2
name: stuck-client
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: client, command: [./helper, client, 1, 3], stuckTimeout: 500ms}}
load: {ops: {rate: 10/s}}
checks: [always: process.runs]
seeds: 1
