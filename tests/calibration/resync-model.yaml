# The built-in model `resync` with the sizes of scenarios/servers/redis-resync-loop.yaml.
# resync.py compares it with the real Redis.
squall: 2
name: resync-model
time: {warmup: 0s, limit: 60s, window: 1s}
system:
  model: resync
  nodes: 2
  options: {stateSize: 4180KB, writeSize: 16KB, saveRate: 1GB, sendRate: 959656B, loadRate: 1GB, bufferHard: 1MiB,
            bufferSoft: 0B, backlog: 256KiB, window: 256KiB, timeout: 2s, serveStale: false, reads: replicas}
network:
  default: {latency: 200us, bandwidth: unlimited, transport: datagram}
load:
  writes: {rate: 25/s, arrivals: uniform, workload: {updateProportion: 100%}}
  reads: {rate: 50/s, arrivals: uniform, workload: {readProportion: 100%}}
client: {deadline: none, timeout: 1s, retry: {maxAttempts: 1, redirects: 1}}
faults:
  - {name: blip, kind: NetworkChaos, action: partition, selector: {node: n2}, target: {node: n1}, at: 5s, duration: 4s}
