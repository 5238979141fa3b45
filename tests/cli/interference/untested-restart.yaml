squall: 2
name: untested-restart
# The program fails shortly after each restart.
# control: faults=[]
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'sleep 0.1; mkdir lock && exec sleep 9']}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 2s}]
checks: [always: process.runs]
seeds: 1
