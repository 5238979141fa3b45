squall: 2
name: no-pause-points
# The program has no unwind tables.
time: {warmup: 0s, limit: 5s}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [./bare, threads]}}
faults: [{name: stalls, kind: StressChaos, action: stall, percent: 30%, maxDelay: 3ms, at: 0s, duration: 4s}]
seeds: 1
