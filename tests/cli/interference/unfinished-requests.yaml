squall: 2
name: unfinished-requests
time: {warmup: 0s, limit: 1s}
system: {model: server, nodes: 1}
network: {clients: {latency: 100ms}}
load: {ops: {rate: 50/s}}
thresholds: {success: ["rate > 90%"]}
seeds: 1
