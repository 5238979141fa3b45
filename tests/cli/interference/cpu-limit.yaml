squall: 2
name: cpu-limit
time: {warmup: 0s, limit: 1s, cpuLimit: 200ms}
system:
  groups:
    - {name: idle, model: process, nodes: 1, options: {protocol: none, command: [./helper, spin, 0]}}
    - {name: busy, model: process, nodes: 1, options: {protocol: none, command: [./helper, spin, 40]}}
checks: [always: process.runs]
seeds: 1..5
