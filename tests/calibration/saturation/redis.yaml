# One Redis on one CPU, saturated by 50 clients over loopback. ../saturation.py adds the CPU costs.
squall: 2
name: redis-saturation
time: {warmup: 20ms, limit: 220ms, window: 20ms}
system:
  model: process
  nodes: 1
  options:
    requires: {redis-server: redis-server}
    command: [redis-server, --save, "", --protected-mode, "no"]
    ready: {log: Ready to accept}
    connections: 50
network:
  default: {latency: 10us, jitter: 5us, bandwidth: unlimited}
load:
  clients: {vus: 50, workload: {updateProportion: 100%, requestDistribution: uniform, recordCount: 1000, valueSize: 100B}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
seeds: 1
