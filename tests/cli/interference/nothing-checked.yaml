squall: 2
name: nothing-checked
# The service is healthy, and does nothing.
# control: checks=[always: {name: runs, command: "true"}]
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sleep, "999"], healthcheck: {test: [CMD, "true"]}}}
checks: [always: process.runs]
seeds: 1
