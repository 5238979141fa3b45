# golden.sh builds ./program from program.c, next to a copy of this file.
squall: 2
name: programs
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: network, model: process, nodes: 2, options: {protocol: none, command: [./program, network]}}
    - {name: files, model: process, nodes: 1, options: {protocol: none, command: [./program, files]}}
    - {name: threads, model: process, nodes: 1, options: {protocol: none, command: [./program, threads]}}
    - {name: machine, model: process, nodes: 1, options: {protocol: none, command: [./program, machine], cpus: 2}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, selector: {group: files}, at: 500ms, duration: 100ms}
  - {name: kill, kind: NodeChaos, action: kill, selector: {group: threads}, at: 700ms, duration: 100ms}
checks: [{always: process.runs}]
seeds: 1..2
