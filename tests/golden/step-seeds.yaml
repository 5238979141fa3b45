# Seeds 2 and 4 of the fault mix aim at the messages between several services. Seed 1 kills each, and seed 3 resets busy connections.
squall: 2
name: step-seeds
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - {name: network, model: process, nodes: 2, options: {protocol: none, command: [./program, network]}}
    - {name: files, model: process, nodes: 1, options: {protocol: none, command: [./program, files]}}
faultMix: {timeout: 100ms}
checks: [{always: process.runs}]
seeds: 1..5
