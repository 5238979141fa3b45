squall: 2
name: redis-full-resync
summary: A Redis replica loops in full resync when its output buffer overflows
description: >
  Can a Redis replica resync forever? In this model, a partition forces a full resync of 8 GB. If
  the writes meanwhile exceed the output buffer limit, the resync starts again. With 64 MB, 7 writes
  per second are safe and 8 are not. A limit of 512 MB fixes this. Sources: redis issues 2315, 4697
  and 11534.
labels: {class: metastable, tier: pr}
time: {warmup: 30s, limit: 900s, cpuLimit: 120s, window: 5s}
system:
  model: resync
  nodes: 2
  options: {stateSize: 8GB, writeSize: 64KB, saveRate: 120MB, sendRate: 200MB, loadRate: 100MB, bufferHard: 256MB, bufferSoft: 64MB,
            bufferSoftTime: 60s, backlog: 1MB, serveStale: false, reads: replicas}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 200us, bandwidth: unlimited, transport: datagram} # a TCP connection would survive the 5 s partition
  clients: {latency: 200us, bandwidth: unlimited, order: fifo}
load:
  writes:
    executor: constant-arrival-rate
    rate: 8/s
    arrivals: uniform
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%}
  reads:
    executor: constant-arrival-rate
    rate: 20/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 1s, retry: {maxAttempts: 1, redirects: 1}}
faults:
  - {name: blip, kind: NetworkChaos, action: partition, mode: one, selector: {node: n2}, target: {node: n1}, at: 60s, duration: 5s}
metastability: {trigger: blip, probe: {kind: shed, to: 50%, for: 450s}, within: 250s}
expect: {verdicts: {metastable: ["rate=8/s bufferSoft=64MB"], stable: all}}
seeds: 1..2
sweep:
  load.writes.rate: [7/s, 8/s]
  system.options.bufferSoft: [64MB, 512MB]
captions:
  rate=7/s: 7 writes/s
  rate=8/s: 8 writes/s
  bufferSoft=64MB: 64 MB buffer
  bufferSoft=512MB: 512 MB buffer
