squall: 2
name: busy-connections
# The server takes 10 values per second, and 3 fill the socket's buffer.
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./slow_redis.py], connections: 1, ready: {log: ready}}}
load: {ops: {rate: 30/s, workload: {updateProportion: 100%, valueSize: 80KB}}}
client: {timeout: 2s, deadline: 2s, retry: {maxAttempts: 1}}
thresholds: {latency: ["p(90) < 1s"]}
seeds: 1
