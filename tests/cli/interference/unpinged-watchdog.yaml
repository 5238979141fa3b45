squall: 2
name: unpinged-watchdog
time: {warmup: 0s, limit: 75s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'exec sleep 999 3>/dev/watchdog']}}
faults: [{name: f, kind: NodeChaos, action: pause, at: 1s, duration: 1s}]
checks: [always: process.runs]
seeds: 1
