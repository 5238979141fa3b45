squall: 2
name: untested-measurement
# control: system.groups[1].options.command=[sh, -c, ": >up; while sleep 0.2; do :; done"]
time: {warmup: 0s, limit: 1s}
system:
  cpuTime: measured
  groups:
    - {name: store, model: server, nodes: 1}
    - {name: idle, model: process, nodes: 1, options: {command: [sh, -c, ": >up; exec sleep 1000"], ready: {command: "sleep 0.1; test -e up"}}}
load: {users: {rate: 20/s, target: store}}
seeds: 1
