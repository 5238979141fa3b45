squall: 2
name: untested-request
# control: load.users.requests.cart.success=[404]
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: http, command: [./web.sh], ready: {port: 80}}}
load: {users: {rate: 5/s, requests: [{path: /}, {name: cart, path: /missing}]}}
thresholds: {success: ["rate > 10%"]}
seeds: 1
