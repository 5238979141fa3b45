squall: 2
name: fatal-refusal
time: {warmup: 0s, limit: 100ms}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'exec cat /dev/watchdog-for-squall']}}
checks: [always: process.runs]
seeds: 1
