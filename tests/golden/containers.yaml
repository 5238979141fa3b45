# golden.sh builds ./images from program.c, next to a copy of this file.
squall: 2
name: containers
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: network, model: process, nodes: 2, options: {<<: &box {protocol: none, image: golden, imagePath: [./images]}, command: [program, network]}}
    - {name: files, model: process, nodes: 1, options: {<<: *box, command: [program, files], containerName: files}}
faults:
  - {name: new, kind: NodeChaos, action: kill, recreate: true, selector: {group: files}, at: 500ms, duration: 100ms}
  - {name: kill, kind: NodeChaos, action: kill, selector: {node: network-1}, at: 300ms, duration: 300ms}
checks: [{always: process.runs}]
seeds: 1
