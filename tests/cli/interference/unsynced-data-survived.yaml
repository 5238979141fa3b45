squall: 2
name: unsynced-data-survived
# The program never syncs its log, and does not need it. The power loss of this seed keeps the log.
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'echo started >>log; exec sleep 9']}}
faults: [{name: outage, kind: NodeChaos, action: power-loss, at: 500ms, duration: 100ms}]
checks: [always: process.runs]
seeds: 3..3
