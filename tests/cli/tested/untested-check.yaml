squall: 2
name: untested-check
# control: checks=[always: {name: serves, at: 500ms, command: "true"}]
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: http, command: [./web.sh], ready: {port: 80}}}
load: {users: {rate: 5/s}}
checks: [always: {name: serves, at: 0s, command: "busybox wget -qO- http://n1"}]
seeds: 1
