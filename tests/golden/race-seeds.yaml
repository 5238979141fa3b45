# A race seed of the fault mix. Its programs have one thread, because the places of pauses depend on the compiler.
squall: 2
name: race-seeds
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - {name: network, model: process, nodes: 2, options: {protocol: none, command: [./program, network]}}
faultMix: {timeout: 100ms}
checks: [{always: process.runs}]
seeds: 1..5
