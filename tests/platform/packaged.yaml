# A real program that every Debian root has. fresh_root.sh runs it with the installed package, which must find its loader.
squall: 2
name: packaged
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sleep, infinity]}}
checks: [{always: process.runs}]
seeds: 1
