squall: 2
name: busy-clients
# Each request takes 1 s, so the load needs about 10 client processes.
time: {warmup: 0s, limit: 4s}
system: {model: process, nodes: 1, options: {protocol: client, command: [./helper, client, 1000], copies: 2}}
load: {ops: {rate: 10/s}}
client: {timeout: 3s, deadline: 3s}
thresholds: {latency: ["p(90) < 2800ms"]}
seeds: 1
