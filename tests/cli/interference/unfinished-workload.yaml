squall: 2
name: unfinished-workload
# The workload would fail after the end of the run.
# control: system.options.command=["true"]
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [sh, -c, 'sleep 100; exit 1']}}
seeds: 1
