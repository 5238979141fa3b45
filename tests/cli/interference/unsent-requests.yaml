squall: 2
name: unsent-requests
# The client sends a fifth of its requests, and all of those succeed.
time: {warmup: 0s, limit: 4s}
system: {model: server, nodes: 1, options: {serviceTime: 50ms}}
load: {ops: {rate: 100/s}}
client: {maxConcurrency: 1, callers: 1}
thresholds: {success: ["rate > 99%"]}
seeds: 1
