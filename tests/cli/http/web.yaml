squall: 2
name: web
time: {warmup: 0s, limit: 4s}
system: {model: process, nodes: 1, options: {protocol: http, command: [./server], ready: {port: 80}}}
load:
  api: {rate: 40/s, duration: 1s, workload: {recordCount: 4}}
checks: [always: process.runs]
seeds: 1
