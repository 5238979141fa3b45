squall: 2
name: untested-load
# control: load.users.requests=[{path: /}]
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: http, command: [./web.sh], ready: {port: 80}}}
load: {users: {rate: 5/s, requests: [{path: /missing}]}}
seeds: 1
